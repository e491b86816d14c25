import type { Template, TemplatePart, Variable } from '../model.ts';
import { literal, word } from './quoting.ts';

const samples: Readonly<Record<Variable, string>> = {
  scheme: 'var(txn.scheme)',
  host: 'var(txn.host)',
  authority: 'req.hdr(host)',
  port: 'var(txn.port)',
  portSuffix: 'var(txn.port_suffix)',
  method: 'method',
  path: 'path',
  query: 'query',
  search: 'var(txn.search)',
  uri: 'pathq',
  trimmedUri: 'pathq,regsub(/$,)',
  escapedUri: 'pathq,url_enc',
  client: 'var(txn.client)',
  user: 'http_auth_user',
  requestId: 'var(txn.request_id)',
  namespace: 'var(txn.namespace)',
  ingress: 'var(txn.ingress)',
  service: 'var(txn.service)',
  servicePort: 'var(txn.servicePort)',
};

const fieldSamples = { header: 'req.fhdr', cookie: 'req.cook', parameter: 'url_param' } as const;

/** The rules of a frontend that find the port that the client has used. */
export const portRules: readonly string[] = [
  'http-request set-var(txn.port) str(80)',
  'http-request set-var(txn.port) str(443) if { ssl_fc }',
  "acl has-port req.hdr(host) -m reg ':[0-9]+$'",
  'http-request set-var(txn.port) req.hdr(host),field(-1,:) if has-port',
];

/** The rules of a frontend that set the variables of templates. */
export const variableRules: readonly string[] = [
  ...portRules,
  'http-request set-var(txn.client) src,regsub(^::ffff:,)',
  'http-request set-var-fmt(txn.port_suffix) :%[var(txn.port)] if has-port',
  'http-request set-var-fmt(txn.search) ?%[query] if { query -m len gt 0 }',
  'http-request set-var(txn.request_id) req.fhdr(x-request-id)',
  "http-request set-var-fmt(txn.request_id) '%[uuid,sha1,bytes(0,16),hex,lower]' unless { var(txn.request_id) -m found }",
];

function formatPart(part: TemplatePart): string {
  if (typeof part === 'string') return literal(part);
  return 'variable' in part ? `%[${samples[part.variable]}]` : `%[${fieldSamples[part.field]}(${part.name})]`;
}

/** Returns a template as one argument in HAProxy's log format. */
export const format = (template: Template): string => word(template.map(formatPart).join(''));
