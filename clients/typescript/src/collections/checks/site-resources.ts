// The `ws-resources.json` of a folder that was prepared for Walrus Sites.

export const SITE_RESOURCES = 'ws-resources.json';

const REPLACEMENTS = { routes: '_redirects', redirects: '_redirects', headers: '_headers' };
const TOKEN = /\*\*\/|\*+|\[!?.[^\]]*\]|./gsu;

/** Names the settings that only a portal of Walrus Sites would apply. */
export function checkSiteResources(text: string): string[] {
  const settings = parse(text);
  if (!settings) return [`${SITE_RESOURCES} is skipped: it is not a JSON object.`];
  return Object.entries(REPLACEMENTS)
    .filter(([setting]) => isObject(settings[setting]) && Object.keys(settings[setting]).length > 0)
    .map(([setting, file]) => `The ${setting} in ${SITE_RESOURCES} have no effect. Write them in a file named ${file}.`);
}

/** Compiles the patterns of `ignore`. Throws if the file is invalid, because it is then unknown which files it keeps private. */
export function siteIgnoreRules(text: string): (path: string, isFolder: boolean) => boolean {
  const invalid = `${SITE_RESOURCES} is invalid: expected a JSON object, whose "ignore" is a list of patterns.`;
  const settings = parse(text);
  const { ignore } = settings ?? {};
  const list: unknown = ignore ?? [];
  if (!settings || !Array.isArray(list) || !list.every((item) => typeof item === 'string')) throw new Error(invalid);
  try {
    const patterns = list.filter((pattern) => pattern !== '').map(compile);
    return (path, isFolder) => {
      const rooted = `/${path.normalize()}`;
      return patterns.some((pattern) => pattern.test(rooted) || (isFolder && pattern.test(`${rooted}/`)));
    };
  } catch (cause) {
    throw new Error(invalid, { cause });
  }
}

function parse(text: string): Record<string, unknown> | undefined {
  try {
    const settings: unknown = JSON.parse(text);
    return isObject(settings) ? settings : undefined;
  } catch {
    // Both callers report this.
    return undefined;
  }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Here `*` also matches slashes. A pattern without a leading slash applies in every folder, as in earlier releases of Walrus Sites. */
function compile(pattern: string): RegExp {
  const rooted = (/^\.?\//.test(pattern) ? pattern.replace(/^\./, '') : `/**/${pattern}`).normalize();
  return new RegExp(`^${rooted.replace(TOKEN, toExpression)}$`, 'su');
}

function toExpression(token: string): string {
  if (token === '**/') return '(.*/)?';
  if (token.startsWith('*')) return '.*';
  if (token === '?') return '.';
  if (!/^\[.+\]$/su.test(token)) return RegExp.escape(token);
  const isNegated = /^\[!.+\]$/su.test(token);
  return `[${isNegated ? '^' : ''}${token.slice(isNegated ? 2 : 1, -1).replace(/[^-]/gsu, RegExp.escape)}]`;
}
