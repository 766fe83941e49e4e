import { type Bytes, utf8 } from './bytes.ts';
import { fromBlobId, fromObjectId } from './ids.ts';

/** Writes BCS. A number that does not fit its type is refused, not cut. */
export class BcsWriter {
  #buffer = new Uint8Array(256);
  #view = new DataView(this.#buffer.buffer);
  #length = 0;

  fixed(bytes: ArrayLike<number>): this {
    this.#reserve(bytes.length);
    this.#buffer.set(bytes, this.#length);
    this.#length += bytes.length;
    return this;
  }

  u8(value: number): this {
    return this.#integer(value, 1);
  }

  u16(value: number): this {
    return this.#integer(value, 2);
  }

  u32(value: number): this {
    return this.#integer(value, 4);
  }

  u64(value: number | bigint): this {
    return this.#integer(value, 8);
  }

  uleb(value: number): this {
    return value < 128 ? this.u8(value) : this.u8((value & 127) | 128).uleb(value >>> 7);
  }

  bool(value: boolean): this {
    return this.u8(value ? 1 : 0);
  }

  bytes(bytes: Uint8Array): this {
    return this.uleb(bytes.length).fixed(bytes);
  }

  string(text: string): this {
    return this.bytes(utf8(text));
  }

  hash(hex: string): this {
    return this.fixed(Uint8Array.fromHex(hex));
  }

  blobId(id: string): this {
    return this.fixed(fromBlobId(id));
  }

  objectId(id: string): this {
    return this.fixed(fromObjectId(id));
  }

  vector<T>(items: readonly T[], write: (item: T) => unknown): this {
    this.uleb(items.length);
    for (const item of items) write(item);
    return this;
  }

  toBytes(): Bytes {
    return this.#buffer.slice(0, this.#length);
  }

  #integer(value: number | bigint, width: number): this {
    const exact = BigInt(value);
    if (exact >> BigInt(8 * width) !== 0n) throw new RangeError(`${value} does not fit an unsigned integer of ${8 * width} bits.`);
    this.#reserve(8);
    this.#view.setBigUint64(this.#length, exact, true);
    this.#length += width;
    return this;
  }

  #reserve(length: number): void {
    if (this.#length + length <= this.#buffer.length) return;
    const larger = new Uint8Array(2 * (this.#length + length));
    larger.set(this.#buffer);
    this.#buffer = larger;
    this.#view = new DataView(larger.buffer);
  }
}
