/** The rules that authenticate requests. Each rejects a request unless lua-script.ts has approved it. */
import type { BasicAuth, ClientCertificateAuth, ExternalAuth } from '../model.ts';
import { backendName, digestOf, type ConfigFiles } from './config-files.ts';
import { authHeader, authCookiesMax } from './lua-script.ts';
import { line, literal, word } from './quoting.ts';
import { format } from './templates.ts';
import { clientCaId } from './tls-options.ts';

const respond = (status: number, text: string): string =>
  `http-request return status ${status} content-type text/plain string ${line(text)}`;

/** The formats that crypt(3), and so HAProxy, does not know. */
const isForScript = (hash: string): boolean => hash.startsWith('$apr1$') || hash.startsWith('{');

export function basicAuthRules({ realm, users }: BasicAuth, config: ConfigFiles): readonly string[] {
  const hashes = users
    .map(
      ({ name, hash }) =>
        `${Buffer.from(name).toString('hex').toUpperCase()} ${Buffer.from(hash).toString('base64')}\n`,
    )
    .join('');
  const list = `users-${digestOf(hashes)}`;
  const native = users.filter(({ hash }) => !isForScript(hash));
  config.sections.add(
    [`userlist ${list}`, ...native.map(({ name, hash }) => `user ${word(name)} password ${word(hash)}`)].join('\n  '),
  );
  const challenge = word(literal(`Basic realm="${realm.replace(/["\\]/g, '\\$&')}"`));
  return [
    `http-request set-var(txn.hash) http_auth_user,hex,map_str(${config.addContents('users', hashes)}),b64dec`,
    `http-request lua.check-password ${list} if { var(txn.hash) -m found }`,
    `${respond(401, 'authentication is required')} hdr WWW-Authenticate ${challenge} unless { var(txn.password_ok) -m bool }`,
  ];
}

/** Returns the address through which lua-script.ts sends a request to a backend. */
export function subrequestSocket(config: ConfigFiles): string {
  const socket = config.socket('auth');
  config.sections.add(`frontend auth
  bind ${socket} mode 600
  http-request set-var(txn.host) req.hdr(host),field(1,:),lower
  use_backend %[req.hdr(${authHeader})]`);
  return socket;
}

function authCacheRules({ cache }: ExternalAuth): readonly string[] {
  if (cache === undefined) return [];
  const durations = Object.entries(cache.secondsByStatus).map((pair) => pair.join('='));
  return [
    `http-request set-var-fmt(txn.auth_cache_key) ${format(cache.key)}`,
    `http-request set-var-fmt(txn.auth_cache_durations) ${word(durations.join(','))}`,
  ];
}

export function externalAuthRules(auth: ExternalAuth, config: ConfigFiles): readonly string[] {
  const socket = subrequestSocket(config);
  const nameList = (names: readonly string[]): string => word(`,${names.join(',')}`);
  const has = (status: string): string => `{ var(txn.auth_status) -m int ${status} }`;
  const isSuccess = auth.alwaysSetsCookies ? '' : ' { status lt 400 }';
  return [
    // The authentication service is behind its own check, so requests would loop.
    `${respond(500, 'auth-url requires authentication itself')} if { req.hdr(${authHeader}) -m found }`,
    `http-request set-var-fmt(txn.auth_host) ${format(auth.host)}`,
    `http-request set-var-fmt(txn.auth_path) ${format(auth.path)}`,
    `http-request set-var-fmt(txn.auth_redirect) ${format(auth.redirect)}`,
    ...auth.requestHeaders.map(
      ([, value], index) => `http-request set-var-fmt(txn.auth_header${index + 1}) ${format(['=', ...value])}`,
    ),
    ...authCacheRules(auth),
    `http-request lua.check-request ${socket} ${backendName(auth.backend)} ${word(auth.method)} ${nameList(auth.responseHeaders)} ${nameList(auth.requestHeaders.map(([name]) => name))}`,
    auth.signIn === undefined
      ? `${respond(401, 'authentication is required')} if ${has('401')}`
      : `http-request redirect code 302 location ${format(auth.signIn)} if ${has('401')}`,
    `${respond(403, 'forbidden')} if ${has('403')}`,
    `${respond(500, 'the authentication service failed')} unless ${has('200:299')}`,
    'http-after-response set-header WWW-Authenticate %[var(txn.auth_challenge)] if { status 401 } { var(txn.auth_challenge) -m found }',
    ...Array.from({ length: authCookiesMax }, (_, index) => `var(txn.auth_cookie${index + 1})`).map(
      (cookie) => `http-after-response add-header Set-Cookie %[${cookie}] if { ${cookie} -m found }${isSuccess}`,
    ),
  ];
}

export function clientCertificateRules(auth: ClientCertificateAuth): readonly string[] {
  const { mode, subject, errorPage } = auth;
  const isVerified = '{ var(txn.client_verify) -m str SUCCESS }';
  const isAccepted = {
    on: isVerified,
    optional: '{ var(txn.client_verify) -m str SUCCESS NONE }',
    optional_no_ca: 'TRUE',
  };
  const reject =
    errorPage === undefined
      ? respond(400, 'a valid client certificate is required')
      : `http-request redirect code 302 location ${format(errorPage)}`;
  return [
    "http-request del-header '^ssl[-_]client[-_]' -m reg",
    // Only a connection for this host has been asked for a certificate. Browsers retry on a new one.
    `${respond(421, 'the TLS server name differs from the host')} if { ssl_fc } !{ ssl_fc_sni,lower,strcmp(txn.host) eq 0 }`,
    `http-request lua.check-certificate ${clientCaId(auth.ca)} ${auth.depth} ${auth.passesCertificate}`,
    `${reject} unless ${isAccepted[mode]}`,
    ...(subject === undefined
      ? []
      : [
          `${respond(403, 'the client certificate is not authorized')} unless ${isVerified} { 'ssl_c_s_dn(,0,rfc2253)' -m reg -- ${word(subject)} }`,
        ]),
    'http-request set-header ssl-client-verify %[var(txn.client_verify)]',
    "http-request set-header ssl-client-subject-dn '%[ssl_c_s_dn(,0,rfc2253)]' if { ssl_c_used }",
    "http-request set-header ssl-client-issuer-dn '%[ssl_c_i_dn(,0,rfc2253)]' if { ssl_c_used }",
  ];
}
