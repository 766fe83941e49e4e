// What needs a file system.

export { openJournal } from './node/journal.ts';
export { openFile } from './node/open-file.ts';
export { type ReadFolderOptions, readFolder } from './node/read-folder.ts';
