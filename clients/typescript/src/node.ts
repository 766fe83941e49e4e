// What needs a file system.

export { openJournal } from './node/journal.js';
export { openFile } from './node/open-file.js';
export { type ReadFolderOptions, readFolder } from './node/read-folder.js';
