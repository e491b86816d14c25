import type { Template, TemplatePart, Variable } from '../model.ts';

/** The nginx variables that annotations can use. */
const variables: ReadonlyMap<string, Variable> = new Map([
  ['scheme', 'scheme'],
  ['pass_access_scheme', 'scheme'],
  ['host', 'host'],
  ['http_host', 'authority'],
  ['best_http_host', 'authority'],
  ['request_method', 'method'],
  ['uri', 'path'],
  ['args', 'query'],
  ['query_string', 'query'],
  ['request_uri', 'uri'],
  ['escaped_request_uri', 'escapedUri'],
  ['remote_addr', 'client'],
  ['binary_remote_addr', 'client'],
  ['proxy_add_x_forwarded_for', 'client'],
  ['server_port', 'port'],
  ['req_id', 'requestId'],
  ['request_id', 'requestId'],
  ['remote_user', 'user'],
  ['namespace', 'namespace'],
  ['ingress_name', 'ingress'],
  ['service_name', 'service'],
  ['service_port', 'servicePort'],
]);

/** Whether a text has a variable that depends on the rule, and not on the request. */
export const hasRuleVariable = (text: string): boolean =>
  /\$\{?(?:namespace|ingress_name|service_name|service_port)/i.test(text);

function fixedPart(name: string): TemplatePart | undefined {
  const variable = variables.get(name.toLowerCase());
  return variable && { variable };
}

function fieldPart(text: string): TemplatePart | undefined {
  const [, kind, name = ''] = /^(http|cookie|arg)_(\w+)$/.exec(text) ?? [];
  if (kind === 'http') return { field: 'header', name: name.replaceAll('_', '-') };
  if (kind === undefined) return undefined;
  return { field: kind === 'cookie' ? 'cookie' : 'parameter', name };
}

function parse(text: string, resolve: (name: string) => TemplatePart | undefined): Template | string {
  const template: TemplatePart[] = [];
  for (const piece of text.split(/(\$\{\w+\}|\$\w*)/).filter((part) => part !== '')) {
    const part = piece.startsWith('$') ? resolve(piece.replace(/[${}]/g, '')) : piece;
    if (part === undefined) return `the variable ${piece} is not supported`;
    template.push(part);
  }
  return template;
}

/** Returns the template, or what is wrong with the text. */
export function parseUrlTemplate(text: string): Template | string {
  if (!/^[!-~]{1,2048}$/.test(text)) return 'it must be a URL of at most 2,048 printable ASCII characters';
  return parse(text, fixedPart);
}

/** As `parseUrlTemplate`, for a text that can also contain the request's headers, cookies and parameters. */
export function parseValueTemplate(text: string): Template | string {
  if (text.length > 4096) return 'a value must have at most 4,096 characters';
  return parse(text, (name) => fixedPart(name) ?? fieldPart(name));
}

/** Completes a URL that is only a path with the request's scheme and host. */
export function absoluteUrl(url: Template): Template {
  const isPath = typeof url[0] === 'string' && url[0].startsWith('/');
  return isPath ? [{ variable: 'scheme' }, '://', { variable: 'authority' }, ...url] : url;
}
