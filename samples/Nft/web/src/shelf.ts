import type { Hex } from 'viem';

export interface Picture {
  readonly blobId: Hex;
  readonly name: string;
  readonly file: Blob;
}

/** The pictures that are not minted yet. The browser keeps them, so a reload loses none. */
export class Shelf {
  readonly #database: IDBDatabase;
  readonly #pictures: Map<Hex, Picture>;

  private constructor(database: IDBDatabase, pictures: Picture[]) {
    this.#database = database;
    this.#pictures = new Map(pictures.map((picture) => [picture.blobId, picture]));
  }

  /** Blob ids depend on the number of shards, so each number has a shelf of its own. */
  static async open(shards: number): Promise<Shelf> {
    const opening = indexedDB.open(`keepsakes-${shards}`);
    opening.onupgradeneeded = () => opening.result.createObjectStore('pictures', { keyPath: 'blobId' });
    const database = await resultOf(opening);
    return new Shelf(database, await resultOf(database.transaction('pictures').objectStore('pictures').getAll()));
  }

  get pictures(): Picture[] {
    return [...this.#pictures.values()].sort((a, b) => a.name.localeCompare(b.name, undefined, { numeric: true }));
  }

  find(blobId: Hex): Picture | undefined {
    return this.#pictures.get(blobId);
  }

  async add(picture: Picture): Promise<void> {
    await this.#change((store) => store.put(picture));
    this.#pictures.set(picture.blobId, picture);
  }

  async remove(blobIds: readonly Hex[]): Promise<void> {
    await this.#change((store) => blobIds.map((blobId) => store.delete(blobId)));
    for (const blobId of blobIds) this.#pictures.delete(blobId);
  }

  #change(change: (store: IDBObjectStore) => unknown): Promise<void> {
    const transaction = this.#database.transaction('pictures', 'readwrite');
    change(transaction.objectStore('pictures'));
    return new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve();
      transaction.onabort = () => reject(transaction.error);
    });
  }
}

function resultOf<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}
