import { type Bytes, unshared, utf8 } from '../encoding/bytes.ts';
import { requireInteger } from '../errors.ts';

/** Content that is read in parts, perhaps more than once. */
export interface ContentSource {
  readonly size: number;
  /** A file name, which `store` keeps. */
  readonly name?: string;
  read(offset: number, length: number): Promise<Uint8Array>;
}

/** A string is stored as UTF-8. */
export type Content = string | Uint8Array | ArrayBuffer | Blob | ContentSource;

/** Content of any kind, which returns exactly the bytes that it is asked for. */
export interface Source {
  readonly size: number;
  read(offset: number, length: number): Promise<Bytes>;
}

/** `label` names the content in errors. */
export function sourceOf(content: Content, label: string): Source {
  if (typeof content === 'string') return inMemory(utf8(content));
  if (content instanceof Uint8Array) return inMemory(unshared(content));
  if (content instanceof ArrayBuffer) return inMemory(new Uint8Array(content));
  if (content instanceof Blob) {
    const read = async (offset: number, length: number) => new Uint8Array(await content.slice(offset, offset + length).arrayBuffer());
    return checked({ size: content.size, read }, label);
  }
  if (typeof content?.read !== 'function') {
    throw new TypeError(`${label} must be a string, a Uint8Array, an ArrayBuffer, a Blob, or an object with size and read().`);
  }
  return checked(content, label);
}

export function inMemory(bytes: Bytes): Source {
  return { size: bytes.length, read: (offset, length) => Promise.resolve(bytes.subarray(offset, offset + length)) };
}

export function changedError(label: string): Error {
  return new Error(`${label} changed while it was being stored.`);
}

function checked(source: ContentSource, label: string): Source {
  requireInteger('size', source.size, 0);
  return {
    size: source.size,
    async read(offset, length) {
      const bytes = await source.read(offset, length);
      if (bytes.length !== length) throw changedError(label);
      return unshared(bytes);
    },
  };
}
