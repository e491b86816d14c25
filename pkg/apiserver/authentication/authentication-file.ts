import { isJsonObject, jsonObjects, type JsonObject, type JsonValue, textOrEmpty } from '../../base/json.ts';
import type { ClaimExpression, ClaimMappings, ClaimSource, ValidationRule } from './claim-mappings.ts';
import type { OidcIssuer } from './oidc.ts';
import { shapeProblem, type FileShape } from '../../api/file-shape.ts';

type Use = 'string' | 'strings' | 'bool';

/**
 * Compiles an expression over claims or a user, with the result type that its use needs. Throws with the position of
 * the error.
 */
export type CompileExpression = (text: string, over: 'claims' | 'user', use: Use) => ClaimExpression;

export interface AuthenticationFile {
  readonly issuers: readonly OidcIssuer[];
  /** Absent: --anonymous-auth applies. `paths` absent: anonymous requests are allowed for all paths. */
  readonly anonymous?: { readonly enabled: boolean; readonly paths?: readonly string[] };
}

export const asymmetricAlgorithms: readonly string[] = [
  'ES256',
  'ES384',
  'ES512',
  'PS256',
  'PS384',
  'PS512',
  'RS256',
  'RS384',
  'RS512',
];
const apiVersions: ReadonlySet<unknown> = new Set([
  'apiserver.config.k8s.io/v1',
  'apiserver.config.k8s.io/v1beta1',
  'apiserver.config.k8s.io/v1alpha1',
]);
const issuersMax = 64;

export class AuthenticationFileError extends Error {
  override readonly name = 'AuthenticationFileError';
  readonly code = 'badConfig';
}

function bad(path: string, cause: string): AuthenticationFileError {
  return new AuthenticationFileError(`authentication configuration: ${path}: ${cause}`);
}

const prefixedShape: FileShape = { claim: 'string', prefix: 'string', expression: 'string' };
const jwtShape: FileShape = {
  issuer: {
    url: 'string',
    discoveryURL: 'string',
    certificateAuthority: 'string',
    audiences: ['string'],
    audienceMatchPolicy: 'string',
    egressSelectorType: 'string',
  },
  claimValidationRules: [{ claim: 'string', requiredValue: 'string', expression: 'string', message: 'string' }],
  claimMappings: {
    username: prefixedShape,
    groups: prefixedShape,
    uid: { claim: 'string', expression: 'string' },
    extra: [{ key: 'string', valueExpression: 'string' }],
  },
  userValidationRules: [{ expression: 'string', message: 'string' }],
};
const fileShape: FileShape = {
  kind: 'string',
  apiVersion: 'string',
  jwt: [jwtShape],
  anonymous: { enabled: 'boolean', conditions: [{ path: 'string' }] },
};

/**
 * Reads an AuthenticationConfiguration that has been parsed from YAML. Throws AuthenticationFileError, which names the
 * field.
 */
export function readAuthenticationFile(parsed: unknown, compile: CompileExpression): AuthenticationFile {
  if (
    !isJsonObject(parsed) ||
    parsed['kind'] !== 'AuthenticationConfiguration' ||
    !apiVersions.has(parsed['apiVersion'])
  ) {
    throw bad('kind', 'the file must hold an AuthenticationConfiguration of apiserver.config.k8s.io/v1');
  }
  const problem = shapeProblem(parsed, fileShape, 'reject');
  if (problem !== undefined) throw bad(problem.path, problem.message);
  const rows = jsonObjects(parsed['jwt']);
  if (rows.length > issuersMax) throw bad('jwt', `Too many: ${rows.length}: must have at most ${issuersMax} items`);
  const issuers = rows.map((row, i) => readIssuer(row, `jwt[${i}]`, compile));
  const urls = issuers.map(({ url }) => url);
  const twice = urls.findIndex((url, i) => urls.indexOf(url) !== i);
  if (twice >= 0) throw bad(`jwt[${twice}].issuer.url`, `Duplicate value: ${JSON.stringify(urls[twice])}`);
  const anonymous = readAnonymous(parsed['anonymous']);
  return { issuers, ...(anonymous === undefined ? {} : { anonymous }) };
}

/** For a server with --anonymous-auth=false, which the file would silently override. */
export function rejectAnonymous({ anonymous }: AuthenticationFile): void {
  if (anonymous?.enabled !== true) return;
  throw bad(
    'anonymous',
    'Forbidden: --anonymous-auth flag cannot be set when anonymous field is configured in authentication configuration file',
  );
}

function readAnonymous(value: JsonValue | undefined): AuthenticationFile['anonymous'] {
  if (!isJsonObject(value)) return undefined;
  const conditions = jsonObjects(value['conditions']);
  if (value['enabled'] !== true) {
    if (conditions.length > 0)
      throw bad('anonymous.conditions', 'Invalid value: enabled should be set to true when conditions are defined');
    return { enabled: false };
  }
  return {
    enabled: true,
    ...(conditions.length === 0 ? {} : { paths: conditions.map((condition) => textOrEmpty(condition['path'])) }),
  };
}

function readIssuer(row: JsonObject, path: string, compile: CompileExpression): OidcIssuer {
  const issuer = isJsonObject(row['issuer']) ? row['issuer'] : {};
  const url = textOrEmpty(issuer['url']);
  checkUrl(url, `${path}.issuer.url`);
  const discoveryUrl = textOrEmpty(issuer['discoveryURL']);
  if (discoveryUrl !== '') checkUrl(discoveryUrl, `${path}.issuer.discoveryURL`);
  if (discoveryUrl === url)
    throw bad(`${path}.issuer.discoveryURL`, 'Invalid value: discoveryURL must be different from URL');
  if (issuer['egressSelectorType'] !== undefined)
    throw bad(`${path}.issuer.egressSelectorType`, 'egress selection is not supported');
  const audiences = Array.isArray(issuer['audiences'])
    ? issuer['audiences'].map((audience) => textOrEmpty(audience as JsonValue))
    : [];
  if (audiences.length === 0)
    throw bad(`${path}.issuer.audiences`, 'Required value: at least one jwt[*].issuer.audiences is required');
  if (audiences.includes(''))
    throw bad(`${path}.issuer.audiences[${audiences.indexOf('')}]`, 'Required value: it must not be empty');
  if (audiences.length > 1 && issuer['audienceMatchPolicy'] !== 'MatchAny')
    throw bad(
      `${path}.issuer.audienceMatchPolicy`,
      'Invalid value: audienceMatchPolicy must be MatchAny for multiple audiences',
    );
  const ca = textOrEmpty(issuer['certificateAuthority']);
  const issuerRules = {
    mappings: readMappings(
      isJsonObject(row['claimMappings']) ? row['claimMappings'] : {},
      `${path}.claimMappings`,
      compile,
    ),
    claimRules: jsonObjects(row['claimValidationRules']).map((rule, i) =>
      readClaimRule(rule, `${path}.claimValidationRules[${i}]`, compile),
    ),
  };
  checkVerified(issuerRules, `${path}.claimMappings.username.expression`);
  return {
    url,
    audiences,
    signingAlgorithms: asymmetricAlgorithms,
    ...issuerRules,
    ...(discoveryUrl === '' ? {} : { discoveryUrl }),
    ...(ca === '' ? {} : { ca }),
    userRules: jsonObjects(row['userValidationRules']).map((rule, i) =>
      readExpressionRule(rule, `${path}.userValidationRules[${i}]`, 'user', compile),
    ),
  };
}

/** Also in their optional form, claims.?email. */
const emailClaim = /\bclaims\s*\.\s*\??\s*email\b/;
const verifiedClaim = /\bclaims\s*\.\s*\??\s*email_verified\b/;

/**
 * Requires a check of `email_verified` when the user name is an e-mail address: a user could otherwise register another
 * user's address.
 */
function checkVerified({ mappings, claimRules }: Pick<OidcIssuer, 'mappings' | 'claimRules'>, path: string): void {
  const { username, extra } = mappings;
  if (username.kind !== 'expression' || !emailClaim.test(username.text)) return;
  const texts = [
    username.text,
    ...extra.map(({ text: source }) => source),
    ...claimRules.flatMap((rule) => (rule.kind === 'expression' ? [rule.text] : [])),
  ];
  if (texts.some((source) => verifiedClaim.test(source))) return;
  throw bad(
    path,
    `Invalid value: ${JSON.stringify(username.text)}: claims.email_verified must be used in claimMappings.username.expression or claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is used in claimMappings.username.expression`,
  );
}

function checkUrl(url: string, path: string): void {
  if (url === '') throw bad(path, 'Required value: URL is required');
  let parsed: URL;
  try {
    parsed = new URL(url);
  } catch {
    throw bad(path, `Invalid value: ${JSON.stringify(url)}: not a URL`);
  }
  if (parsed.protocol !== 'https:') throw bad(path, `Invalid value: ${JSON.stringify(url)}: URL scheme must be https`);
  if (parsed.username !== '' || parsed.search !== '' || parsed.hash !== '')
    throw bad(
      path,
      `Invalid value: ${JSON.stringify(url)}: URL must not contain a username, password, query or fragment`,
    );
}

function expression(
  source: string,
  over: 'claims' | 'user',
  use: Use,
  path: string,
  compile: CompileExpression,
): ClaimExpression {
  try {
    return compile(source, over, use);
  } catch (err) {
    throw bad(
      path,
      `Invalid value: ${JSON.stringify(source)}: compilation failed: ${err instanceof Error ? err.message : String(err)}`,
    );
  }
}

function readSource(
  value: JsonValue | undefined,
  use: Use,
  path: string,
  compile: CompileExpression,
): ClaimSource | undefined {
  if (!isJsonObject(value)) return undefined;
  const [claim, source] = [textOrEmpty(value['claim']), textOrEmpty(value['expression'])];
  if (claim !== '' && source !== '') throw bad(path, "Invalid value: claim and expression can't both be set");
  if (source !== '') {
    if (value['prefix'] !== undefined)
      throw bad(`${path}.prefix`, "Invalid value: prefix can't be set when expression is set");
    return {
      kind: 'expression',
      text: source,
      evaluate: expression(source, 'claims', use, `${path}.expression`, compile),
    };
  }
  return claim === '' ? undefined : { kind: 'claim', claim, prefix: textOrEmpty(value['prefix']) };
}

function readMappings(mappings: JsonObject, path: string, compile: CompileExpression): ClaimMappings {
  const username = readSource(mappings['username'], 'string', `${path}.username`, compile);
  if (username === undefined) throw bad(`${path}.username`, 'Required value: claim or expression is required');
  for (const field of ['username', 'groups'] as const) {
    const part = mappings[field];
    if (isJsonObject(part) && textOrEmpty(part['claim']) !== '' && part['prefix'] === undefined)
      throw bad(
        `${path}.${field}.prefix`,
        'Required value: prefix is required when claim is set. It can be set to an empty string to disable prefixing',
      );
  }
  const groups = readSource(mappings['groups'], 'strings', `${path}.groups`, compile);
  const uid = readSource(mappings['uid'], 'string', `${path}.uid`, compile);
  const extra = jsonObjects(mappings['extra']).map((row, i) => {
    const key = textOrEmpty(row['key']);
    if (!/^[a-z0-9.-]+\/.+$/.test(key) || key !== key.toLowerCase())
      throw bad(
        `${path}.extra[${i}].key`,
        `Invalid value: ${JSON.stringify(key)}: must be a domain-prefixed path in lower case (such as "acme.io/foo")`,
      );
    if (/^([^/]+\.)?(kubernetes|k8s)\.io\//.test(key))
      throw bad(
        `${path}.extra[${i}].key`,
        `Invalid value: ${JSON.stringify(key)}: k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use`,
      );
    const source = textOrEmpty(row['valueExpression']);
    return {
      key,
      text: source,
      evaluate: expression(source, 'claims', 'strings', `${path}.extra[${i}].valueExpression`, compile),
    };
  });
  const keys = extra.map(({ key }) => key);
  const twice = keys.findIndex((key, i) => keys.indexOf(key) !== i);
  if (twice >= 0) throw bad(`${path}.extra[${twice}].key`, `Duplicate value: ${JSON.stringify(keys[twice])}`);
  return { username, ...(groups === undefined ? {} : { groups }), ...(uid === undefined ? {} : { uid }), extra };
}

function readClaimRule(rule: JsonObject, path: string, compile: CompileExpression): ValidationRule {
  const claim = textOrEmpty(rule['claim']);
  if (claim === '') return readExpressionRule(rule, path, 'claims', compile);
  if (rule['expression'] !== undefined || rule['message'] !== undefined)
    throw bad(path, "Invalid value: claim can't be set together with expression or message");
  return { kind: 'claim', claim, requiredValue: textOrEmpty(rule['requiredValue']) };
}

function readExpressionRule(
  rule: JsonObject,
  path: string,
  over: 'claims' | 'user',
  compile: CompileExpression,
): ValidationRule {
  const source = textOrEmpty(rule['expression']);
  if (source === '') throw bad(`${path}.expression`, 'Required value: expression is required');
  return {
    kind: 'expression',
    text: source,
    message: textOrEmpty(rule['message']),
    evaluate: expression(source, over, 'bool', `${path}.expression`, compile),
  };
}
