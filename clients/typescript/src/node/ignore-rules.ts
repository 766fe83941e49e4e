interface Rule {
  readonly pattern: RegExp;
  readonly isNegated: boolean;
  readonly needsFolder: boolean;
}

// An escaped letter, a class of letters, or any other letter. The first member of a class may be a closing bracket.
const TOKEN = /\\(.)|\[([!^]|(?![!^]))((?:\]|(?!\]))(?:\[:[a-z]+:\]|\\.|[^\]\\])*)\]|./gsu;
const RANGE = /\\?(.)(?:-\\?(.))?/gsu;
const NAMED_CLASSES = new Map(
  Object.entries({
    alnum: '0-9A-Za-z',
    alpha: 'A-Za-z',
    blank: ' \t',
    cntrl: '\x7f\0-\x1f',
    digit: '0-9',
    graph: '!-~',
    lower: 'a-z',
    print: ' -~',
    punct: '!-/:-@[-`{-~',
    space: ' \t-\r',
    upper: 'A-Z',
    xdigit: '0-9A-Fa-f',
  }),
);
const SLOPPY_SLASH = /(?<=^!?)\.[/\\]|(?<=[^/!])\\(?![ #!?[\]])/g;
// This stands for `$`. Before a `$`, V8 skips to where the longest match would start, and counts a class such as `[^/]` as one UTF-16
// unit. So in Node 26.15, `/a[^/]$/u` misses `a🦭`. Expressions that start with `^`, or have no longest match, are not affected.
const END = '(?![^])';

/** Compiles lines in the syntax of `.gitignore`. The last one that matches a path decides. */
export function ignoreRules(lines: readonly string[]): (path: string, isFolder: boolean) => boolean {
  const rules = withOtherSpellings(lines).flatMap(parseRule);
  return (path, isFolder) => {
    const forms = [`/${path}`, `/${path.normalize()}`];
    const applies = (rule: Rule) => (isFolder || !rule.needsFolder) && forms.some((form) => rule.pattern.test(form));
    return rules.findLast(applies)?.isNegated === false;
  };
}

/** A rule that misses its file publishes it. So it also counts in composed form, and with tidy slashes. */
function withOtherSpellings(lines: readonly string[]): string[] {
  // Exceptions are tidied only along with a rule. Alone, they would add files to a folder that has not changed.
  const isSloppy = lines.some((line) => !/^[!#]/.test(line) && line.search(SLOPPY_SLASH) >= 0);
  return lines.flatMap((line) => {
    const composed = line.normalize();
    return [...new Set([line, composed, isSloppy ? composed.replace(SLOPPY_SLASH, '/') : composed])];
  });
}

function parseRule(line: string): Rule[] {
  const text = line.replace(/\r$/, '').replace(/(?<!\\) +$/, '');
  const isNegated = text.startsWith('!');
  const glob = isNegated ? text.slice(1) : text;
  const names = glob.split('/').filter((name) => name !== '');
  if (names.length === 0 || text.startsWith('#')) return [];
  // Only a slash before the end ties a pattern to the top.
  const start = /\/[^/]/.test(glob) ? '^' : '';
  const parts = names.map((name, index) => (name !== '**' ? `/${toExpression(name)}` : index < names.length - 1 ? '(/.*)?' : '/.*'));
  try {
    return [{ pattern: new RegExp(`${start}${parts.join('')}${END}`, 'su'), isNegated, needsFolder: glob.endsWith('/') }];
  } catch (cause) {
    throw new TypeError(`Invalid ignore rule ${JSON.stringify(line)}: a range of letters is out of order.`, { cause });
  }
}

function toExpression(name: string): string {
  return name.replace(TOKEN, (token, escaped?: string, negation?: string, letters?: string) => {
    if (letters !== undefined) return `(?!/)[${negation ? '^' : ''}${toRanges(letters)}]`;
    if (token === '*') return '[^/]*';
    return token === '?' ? '[^/]' : RegExp.escape(escaped ?? token);
  });
}

function toRanges(members: string): string {
  return members
    .replace(/\[:([a-z]+):\]/g, (text, name: string) => NAMED_CLASSES.get(name) ?? text)
    .replace(RANGE, (_, first: string, last: string = first) => `${RegExp.escape(first)}-${RegExp.escape(last)}`);
}
