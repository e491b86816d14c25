/** The annotations of ingress-nginx that Coxswain's ingress controller rejects or ignores, apart from the `auth-*` ones. */
import { annotationPrefix } from './ingress-auth.ts';
import { parseSnippet, unsupportedDirective } from './nginx-snippets.ts';

/** Returns the values by their names without the prefix. Charts render unset values as empty strings. */
export function nginxAnnotations(annotations: Readonly<Record<string, string>> = {}): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(annotations)
      .filter(([name, value]) => name.startsWith(annotationPrefix) && value.trim() !== '')
      .map(([name, value]) => [name.slice(annotationPrefix.length), value.trim()]),
  );
}

/** Accepts the spellings of Go's `strconv.ParseBool`. */
export function parseFlag(text: string | undefined): boolean | undefined {
  if (/^(?:1|t|true)$/i.test(text ?? '')) return true;
  return /^(?:0|f|false)$/i.test(text ?? '') ? false : undefined;
}

/** ingress-nginx does not rewrite a path that equals the target. */
export function rewriteTarget(values: ReadonlyMap<string, string>, path: string): string | undefined {
  const target = values.get('rewrite-target');
  return target === path ? undefined : target;
}

/** One such path makes all paths of its host regular expressions. */
export function needsRegex(values: ReadonlyMap<string, string>, path: string): boolean {
  return rewriteTarget(values, path) !== undefined || parseFlag(values.get('use-regex')) === true;
}

/** ModSecurity only logs, unless a snippet turns its engine on, or includes a file that could. */
const blockingModSecurity = /RuleEngine(?![\s="']+(?:DetectionOnly|Off)\b)|\bInclude\s|SecRemoteRules/i;

const accessChecks = [/^(?:white|allow|deny)list-source-range$/, /^auth-type$/, /^auth-url$/];

function rejection(name: string, value: string, values: ReadonlyMap<string, string>): string | undefined {
  switch (name) {
    case 'configuration-snippet':
    case 'server-snippet':
    case 'auth-snippet':
      return unsupportedDirective(name, parseSnippet(value));
    case 'backend-protocol':
      return /^(?:FCGI|AUTO_HTTP)$/i.test(value) ? `${value} is not supported` : undefined;
    case 'satisfy': {
      const checks = accessChecks.filter((pattern) => [...values.keys()].some((other) => pattern.test(other)));
      const hasSnippetCheck = /\b(?:allow|deny)\s/.test(values.get('configuration-snippet') ?? '');
      return value === 'any' && checks.length + Number(hasSnippetCheck) > 1 ? 'only "all" is supported' : undefined;
    }
    case 'modsecurity-snippet':
      return blockingModSecurity.test(value) ? 'the proxy has no ModSecurity to block requests' : undefined;
    case 'proxy-ssl-secret':
      return 'it is not supported';
    default:
      return undefined;
  }
}

/** Returns why the controller ignores an annotation, which changes neither who has access nor the response. */
export function ignoredAnnotationReason(name: string, values: ReadonlyMap<string, string>): string | undefined {
  const value = values.get(name);
  switch (name) {
    case 'ssl-prefer-server-ciphers':
      return parseFlag(value) === false ? 'the proxy always prefers its own order' : undefined;
    case 'proxy-http-version':
      return value === '1.0' ? 'backends get HTTP/1.1' : undefined;
    case 'upstream-hash-by-subset':
      return parseFlag(value) ? 'each key leads to one endpoint' : undefined;
    case 'limit-rate':
      // nginx limits the rate only of buffered responses.
      return value !== '0' && values.get('proxy-buffering') === 'on' ? 'responses are sent at full speed' : undefined;
    case 'modsecurity-snippet':
      return 'the proxy has no ModSecurity to log requests';
    case 'mirror-target':
      return 'requests are not mirrored';
    case 'stream-snippet':
      return 'the proxy opens no other ports';
    default:
      return undefined;
  }
}

/** Returns the first annotation that changes access or the response, and that the controller cannot reproduce. */
export function rejectedAnnotation(values: ReadonlyMap<string, string>): readonly [string, string] | undefined {
  for (const [name, value] of values) {
    const reason = rejection(name, value, values);
    if (reason !== undefined) return [name, reason];
  }
  return undefined;
}
