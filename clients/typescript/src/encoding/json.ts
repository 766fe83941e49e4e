import { demand, FormatError } from '../errors.ts';
import { isBlobId, isObjectId } from './ids.ts';

/** Checks a part of untrusted JSON, and returns it typed. `name` says where the part is. */
export type Shape<T> = (value: unknown, name: string) => T;

export function parse<T>(json: string, shape: Shape<T>): T {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch (cause) {
    throw new FormatError('it is not JSON', { cause });
  }
  return shape(value, 'it');
}

function textThat(isValid: (text: string) => boolean, kind: string): Shape<string> {
  return (value, name) => {
    demand(typeof value === 'string' && isValid(value), `${name} is not ${kind}`);
    return value;
  };
}

export const text = textThat(() => true, 'a string');
export const blobId = textThat(isBlobId, 'a blob id');
export const objectId = textThat(isObjectId, 'an object id');

const decimal = textThat((digits) => /^\d{1,20}$/.test(digits), 'a decimal string');
const date = textThat((iso) => !Number.isNaN(Date.parse(iso)), 'a time');

export const amount: Shape<bigint> = (value, name) => BigInt(decimal(value, name));

/** In Unix milliseconds. */
export const time: Shape<number> = (value, name) => Date.parse(date(value, name));

export const count: Shape<number> = (value, name) => {
  demand(typeof value === 'number' && Number.isSafeInteger(value) && value >= 0, `${name} is not a whole number`);
  return value;
};

export const flag: Shape<boolean> = (value, name) => {
  demand(typeof value === 'boolean', `${name} is neither true nor false`);
  return value;
};

export function optional<T>(shape: Shape<T>): Shape<T | undefined> {
  return (value, name) => (value === null || value === undefined ? undefined : shape(value, name));
}

export function list<T>(shape: Shape<T>): Shape<T[]> {
  return (value, name) => {
    demand(Array.isArray(value), `${name} is not a list`);
    return value.map((item: unknown) => shape(item, `an item of ${name}`));
  };
}

export const members: Shape<Map<string, unknown>> = (value, name) => {
  demand(typeof value === 'object' && value !== null && !Array.isArray(value), `${name} is not an object`);
  return new Map(Object.entries(value));
};

/** An object with these members. Others are ignored. */
export function record<T extends object>(shapes: { [K in keyof T]: Shape<T[K]> }): Shape<T> {
  return (value, name) => {
    const found = members(value, name);
    return Object.fromEntries(Object.entries<Shape<unknown>>(shapes).map(([key, shape]) => [key, shape(found.get(key), key)])) as T;
  };
}
