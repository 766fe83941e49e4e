const MAX_LENGTH = 255;
const MEDIA_TYPE = /^[\w!#$%&'*+.^`|~-]+\/[\w!#$%&'*+.^`|~-]+( *;[ -~]*[!-~])?$/;

export function requireMediaType(type: string): string {
  if (type.length > MAX_LENGTH || !MEDIA_TYPE.test(type)) {
    throw new TypeError(`Invalid contentType ${JSON.stringify(type)}: expected a media type such as image/png.`);
  }
  return type;
}

/** The headers that become attributes of a blob object. A gateway keeps a content type only if it comes with a disposition. */
export function fileHeaders(name: string | undefined, contentType: string | undefined): Record<string, string> {
  if (!name && !contentType) return {};
  const disposition = { 'Content-Disposition': name ? `inline; ${fileNameParameter(name)}` : 'inline' };
  return contentType ? { ...disposition, 'Content-Type': requireMediaType(contentType) } : disposition;
}

function fileNameParameter(name: string): string {
  if (name.length > MAX_LENGTH) throw new RangeError(`A name has at most ${MAX_LENGTH} characters, not ${name.length}.`);
  if (!name.isWellFormed()) throw new TypeError(`Invalid name ${JSON.stringify(name)}: it is not well-formed Unicode.`);
  if (!/[^ -~]|["\\%?]/.test(name)) return `filename="${name}"`;
  const escaped = encodeURIComponent(name).replace(/['()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
  return `filename*=UTF-8''${escaped}`;
}
