import type { Template, Variable } from '../model.ts';

/** The nginx variables that URLs in annotations can use. */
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
]);

/** Returns the template, or what is wrong with the text. */
export function parseUrlTemplate(text: string): Template | string {
  if (!/^[!-~]{1,2048}$/.test(text)) return 'it must be a URL of at most 2,048 printable ASCII characters';
  const parts = text.split(/(\$\{\w+\}|\$\w*)/).filter((part) => part !== '');
  const variableOf = (part: string): Variable | undefined => variables.get(part.replace(/[${}]/g, ''));
  const unknown = parts.find((part) => part.startsWith('$') && variableOf(part) === undefined);
  if (unknown !== undefined) return `the variable ${unknown} is not supported`;
  return parts.map((part) => {
    const variable = part.startsWith('$') ? variableOf(part) : undefined;
    return variable === undefined ? part : { variable };
  });
}
