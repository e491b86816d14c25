/** Attributes that contain a link, by element, from HTML 4.01 and the living standard. */
const linkAttributes: Readonly<Record<string, readonly string[]>> = {
  a: ['href'],
  applet: ['codebase'],
  area: ['href'],
  audio: ['src'],
  base: ['href'],
  blockquote: ['cite'],
  body: ['background'],
  button: ['formaction'],
  command: ['icon'],
  del: ['cite'],
  embed: ['src'],
  form: ['action'],
  frame: ['longdesc', 'src'],
  head: ['profile'],
  html: ['manifest'],
  iframe: ['longdesc', 'src'],
  img: ['longdesc', 'src', 'usemap'],
  input: ['src', 'usemap', 'formaction'],
  ins: ['cite'],
  link: ['href'],
  object: ['classid', 'codebase', 'data', 'usemap'],
  q: ['cite'],
  script: ['src'],
  source: ['src'],
  video: ['poster', 'src'],
};

/** Elements whose content is text: a tag inside them does not count as one. */
const textElements: ReadonlySet<string> = new Set([
  'iframe',
  'noembed',
  'noframes',
  'script',
  'style',
  'textarea',
  'title',
  'xmp',
]);

/** Longer tags are forwarded unchanged. */
const tagCharactersMax = 16 * 1024;

interface Tag {
  readonly name: string;
  /** Positions of the value in the text, without quotes. */
  readonly values: readonly { readonly attribute: string; readonly start: number; readonly end: number }[];
  readonly end: number;
}

/**
 * Rewrites the links of an HTML page while it is streamed; everything else is unchanged. The text has one character per
 * byte (latin1), so the page may have any encoding that extends ASCII.
 */
export class HtmlLinks {
  readonly #change: (link: string) => string;
  #rest = '';
  /** Copy text unchanged until this string, in lower case: the end of a comment, or of an element with text content. */
  #until: string | undefined;
  constructor(change: (link: string) => string) {
    this.#change = change;
  }

  /** Returns the part of the changed page that is complete so far. */
  write(text: string): string {
    this.#rest += text;
    return this.#take(false);
  }
  end(): string {
    return this.#take(true);
  }

  #take(last: boolean): string {
    const text = this.#rest;
    let lower: string | undefined;
    let out = '';
    let at = 0;
    while (at < text.length) {
      if (this.#until !== undefined) {
        lower ??= text.toLowerCase();
        const end = lower.indexOf(this.#until, at);
        const upTo = end >= 0 ? end : last ? text.length : Math.max(at, text.length - this.#until.length + 1);
        out += text.slice(at, upTo);
        at = upTo;
        if (end < 0) break;
        this.#until = undefined;
      }
      const open = text.indexOf('<', at);
      out += text.slice(at, open < 0 ? text.length : open);
      at = open < 0 ? text.length : open;
      if (open < 0) break;
      if (!last && text.length - at < commentStart.length) break;
      const tag = readTag(text, at);
      if (tag === undefined) {
        if (!last && text.length - at <= tagCharactersMax) break;
        out += text.slice(at);
        at = text.length;
        break;
      }
      if (tag === 'none') {
        if (text.startsWith(commentStart, at)) this.#until = '-->';
        out += '<';
        at++;
        continue;
      }
      out += this.#changed(text, at, tag);
      at = tag.end;
      if (textElements.has(tag.name)) this.#until = `</${tag.name}`;
    }
    this.#rest = text.slice(at);
    return out;
  }

  #changed(text: string, start: number, { name, values, end }: Tag): string {
    const attributes = (Object.hasOwn(linkAttributes, name) ? linkAttributes[name] : undefined) ?? [];
    let out = '';
    let at = start;
    for (const value of values) {
      if (!attributes.includes(value.attribute)) continue;
      out += text.slice(at, value.start) + this.#change(text.slice(value.start, value.end));
      at = value.end;
    }
    return out + text.slice(at, end);
  }
}

const commentStart = '<!--';

/** Parses the tag that begins at `start`. Returns 'none' when there is no tag, and undefined when it is incomplete. */
function readTag(text: string, start: number): Tag | 'none' | undefined {
  if (!/[a-z]/i.test(text[start + 1] ?? '')) return 'none';
  const until = (from: number, stop: RegExp): number => {
    let at = from;
    while (at < text.length && !stop.test(text[at] as string)) at++;
    return at;
  };
  let at = until(start + 1, /[\s/>]/);
  const name = text.slice(start + 1, at).toLowerCase();
  const values: { attribute: string; start: number; end: number }[] = [];
  for (;;) {
    at = until(at, /[^\s/]/);
    if (at >= text.length) return undefined;
    if (text[at] === '>') return { name, values, end: at + 1 };
    const nameEnd = until(at + 1, /[\s/>=]/);
    const attribute = text.slice(at, nameEnd).toLowerCase();
    const sign = until(nameEnd, /\S/);
    if (text[sign] !== '=') {
      at = nameEnd;
      continue;
    }
    const value = until(sign + 1, /\S/);
    const quote = text[value];
    const quoted = quote === '"' || quote === "'";
    const from = quoted ? value + 1 : value;
    const end = quoted ? text.indexOf(quote, from) : until(from, /[\s>]/);
    if (end < 0 || end >= text.length) return undefined;
    values.push({ attribute, start: from, end });
    at = quoted ? end + 1 : end;
  }
}
