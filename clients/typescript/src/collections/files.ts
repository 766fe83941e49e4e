import { type Content, type Source, sourceOf } from '../blobs/content.ts';
import { comparePaths, findPathFault, isContentType } from './paths.ts';

/** A file to publish. */
export interface CollectionFile {
  /** Names with `/` between them, and none at the start. */
  readonly path: string;
  readonly content: Content;
  /** By default, that of the path's extension. The type of a `Blob` is ignored, so that every browser gets the same id. */
  readonly contentType?: string | undefined;
}

/** Files in any order, or their contents by path. */
export type CollectionFiles = Iterable<CollectionFile> | Readonly<Record<string, Content>>;

export interface InputFile {
  readonly path: string;
  readonly source: Source;
  readonly contentType: string | undefined;
}

/** Checks what the caller passed, and sorts it. */
export function inputsOf(files: CollectionFiles): InputFile[] {
  if (typeof files !== 'object' || files instanceof Promise) {
    throw new TypeError('The files must be a list, or an object of contents by path. For a folder on disk, pass await readFolder(path).');
  }
  const list = Symbol.iterator in files ? [...files] : Object.entries(files).map(([path, content]) => ({ path, content }));
  const inputs = list.map(inputOf).sort((a, b) => comparePaths(a.path, b.path));
  const repeated = inputs.find((file, index) => file.path === inputs[index + 1]?.path);
  if (repeated) throw new TypeError(`Two files have the path ${JSON.stringify(repeated.path)}.`);
  requireNoFileAsFolder(new Set(inputs.map((file) => file.path)));
  return inputs;
}

function requireNoFileAsFolder(paths: ReadonlySet<string>): void {
  for (const path of paths) {
    for (let slash = path.indexOf('/'); slash > 0; slash = path.indexOf('/', slash + 1)) {
      if (paths.has(path.slice(0, slash))) throw new TypeError(`'${path.slice(0, slash)}' is both a file and a folder.`);
    }
  }
}

function inputOf({ path, content, contentType }: CollectionFile): InputFile {
  if (typeof path !== 'string') throw new TypeError('Each file needs a path and a content.');
  const fault = findPathFault(path);
  if (fault) throw new TypeError(`Invalid path ${JSON.stringify(path)}: ${fault}.`);
  if (contentType !== undefined && !isContentType(contentType)) {
    throw new TypeError(`Invalid contentType ${JSON.stringify(contentType)}: expected 1 to 255 printable ASCII characters, trimmed.`);
  }
  return { path, source: sourceOf(content, `File ${JSON.stringify(path)}`), contentType };
}
