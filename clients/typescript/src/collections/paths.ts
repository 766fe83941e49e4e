import { utf8 } from '../encoding/bytes.ts';

const MAX_PATH_BYTES = 1024;

/** Why a path cannot be in a collection, if so (collections 1). */
export function findPathFault(path: string): string | undefined {
  if (!path.isWellFormed()) return 'it is not well-formed Unicode';
  if (/[^ -~\u0080-\uffff]/.test(path)) return 'it has a control character';
  if (path.length > MAX_PATH_BYTES / 3 && utf8(path).length > MAX_PATH_BYTES) return `it has more than ${MAX_PATH_BYTES} bytes`;
  if (/(^|\/)\.{0,2}(\/|$)/.test(path)) return "a name in it is empty, '.' or '..'";
  return undefined;
}

/** Orders paths by their UTF-8. JavaScript's own order differs, because it puts surrogates below U+E000. */
export function comparePaths(a: string, b: string): number {
  let index = 0;
  while (index < a.length && a[index] === b[index]) index++;
  return (a.codePointAt(index) ?? -1) - (b.codePointAt(index) ?? -1);
}

export function isContentType(text: string): boolean {
  return /^(?! )[ -~]{0,254}[!-~]$/.test(text);
}
