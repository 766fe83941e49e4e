import { itemAt } from '../arrays.ts';
import { demand, FormatError } from '../errors.ts';
import { toBlobId, toObjectId } from './ids.ts';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Reads BCS, and refuses every encoding but the canonical one. */
export class BcsReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #position = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Reads a value that must fill the bytes. */
  static whole<T>(bytes: Uint8Array, read: (reader: BcsReader) => T): T {
    const reader = new BcsReader(bytes);
    const value = read(reader);
    demand(reader.#position === bytes.length, 'it has bytes after its end');
    return value;
  }

  /** Reads a value, and also returns its bytes. */
  withBytes<T>(read: () => T): [T, Uint8Array] {
    const start = this.#position;
    return [read(), this.#bytes.subarray(start, this.#position)];
  }

  fixed(length: number): Uint8Array {
    return this.#bytes.subarray(this.#advance(length), this.#position);
  }

  u8(): number {
    return itemAt(this.#bytes, this.#advance(1));
  }

  u16(): number {
    return this.#view.getUint16(this.#advance(2), true);
  }

  u32(): number {
    return this.#view.getUint32(this.#advance(4), true);
  }

  u64(): bigint {
    return this.#view.getBigUint64(this.#advance(8), true);
  }

  /** A u64 that a number holds exactly. */
  u53(): number {
    const value = Number(this.u64());
    demand(Number.isSafeInteger(value), 'a number is 2^53 or more');
    return value;
  }

  uleb(): number {
    let value = 0;
    for (let scale = 1; scale < 2 ** 32; scale *= 128) {
      const byte = this.u8();
      value += (byte & 127) * scale;
      if (byte >= 128) continue;
      demand(byte > 0 || scale === 1, 'a length is not in its shortest form');
      if (value < 2 ** 32) return value;
      break;
    }
    throw new FormatError('a length has more than 32 bits');
  }

  bool(): boolean {
    const byte = this.u8();
    demand(byte <= 1, 'a flag is neither 0 nor 1');
    return byte === 1;
  }

  bytes(): Uint8Array {
    return this.fixed(this.uleb());
  }

  string(): string {
    const bytes = this.bytes();
    try {
      return decoder.decode(bytes);
    } catch (cause) {
      throw new FormatError('a string is not UTF-8', { cause });
    }
  }

  /** 32 bytes in hex. */
  hash(): string {
    return this.fixed(32).toHex();
  }

  blobId(): string {
    return toBlobId(this.fixed(32));
  }

  objectId(): string {
    return toObjectId(this.fixed(32));
  }

  option<T>(read: () => T): T | undefined {
    return this.bool() ? read() : undefined;
  }

  /** Every item has at least one byte, so a false length allocates nothing. */
  vector<T>(read: () => T): T[] {
    const items: T[] = [];
    for (let count = this.uleb(); count > 0; count--) items.push(read());
    return items;
  }

  #advance(length: number): number {
    demand(length <= this.#bytes.length - this.#position, 'it ends too early');
    this.#position += length;
    return this.#position - length;
  }
}
