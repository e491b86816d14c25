import { declare, memberOverload, overload } from '../functions.ts';
import type { Library } from '../functions.ts';
import { boolType, listOf, mapOf, opaqueType, stringType } from '../types.ts';
import { buildMap } from '../value/maps.ts';
import { CelList, CelOpaque, Failure } from '../values.ts';
import type { CelValue, Outcome } from '../values.ts';
import { escapedPath, hostnameOf, parseRequestUri, parseUrl, portOf, queryValues, UrlParseError } from './url-parts.ts';
import type { UrlParts } from './url-parts.ts';

export const urlType = opaqueType('kubernetes.URL');

class Url {
  readonly text: string;
  readonly parts: UrlParts;

  constructor(text: string, parts: UrlParts) {
    this.text = text;
    this.parts = parts;
  }

  equals(other: unknown): boolean {
    return other instanceof Url && other.text === this.text;
  }
}

function url(text: string): Outcome {
  const parts = parseUrl(text);
  if (parts instanceof UrlParseError)
    return new Failure(`URL parse error during conversion from string: ${parts.message}`);
  return new CelOpaque(urlType.name, new Url(text, parts));
}

function part(name: string, id: string, read: (parts: UrlParts) => CelValue): Library[number] {
  return declare(
    name,
    memberOverload(`url_${id}`, [urlType], stringType, (value) => read(((value as CelOpaque).content as Url).parts)),
  );
}

function query(value: CelValue): Outcome {
  const values = queryValues(((value as CelOpaque).content as Url).parts.query);
  return buildMap([...values].map(([key, list]): [CelValue, CelValue] => [key, new CelList(list)]));
}

/** Absolute URLs and paths. */
export const urlLibrary: Library = [
  declare(
    'url',
    overload('string_to_url', [stringType], urlType, (text) => url(text as string)),
  ),
  declare(
    'isURL',
    overload(
      'is_url_string',
      [stringType],
      boolType,
      (text) => !(parseRequestUri(text as string) instanceof UrlParseError),
    ),
  ),
  part('getScheme', 'get_scheme', (parts) => parts.scheme),
  part('getHost', 'get_host', (parts) => parts.host),
  part('getHostname', 'get_hostname', (parts) => hostnameOf(parts.host)),
  part('getPort', 'get_port', (parts) => portOf(parts.host)),
  part('getEscapedPath', 'get_escaped_path', (parts) => escapedPath(parts.path)),
  declare(
    'getQuery',
    memberOverload('url_get_query', [urlType], mapOf(stringType, listOf(stringType)), (value) =>
      query(value as CelValue),
    ),
  ),
];
