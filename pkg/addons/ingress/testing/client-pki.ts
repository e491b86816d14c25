import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

interface Pair {
  readonly cert: string;
  readonly key: string;
}

export interface ClientPki {
  readonly ca: string;
  /** It revokes `revoked`. */
  readonly crl: string;
  readonly alice: Pair;
  readonly revoked: Pair;
  /** Issued by an intermediate CA, which is part of `cert`. */
  readonly nested: Pair;
}

/** Creates a CA and client certificates with OpenSSL, which can also write intermediate CAs and revocation lists. */
export function createClientPki(name: string): ClientPki {
  const cwd = mkdtempSync(path.join(tmpdir(), 'client-pki-'));
  const openssl = (line: string): string => execFileSync('openssl', line.split(' '), { cwd, stdio: 'pipe' }).toString();
  const read = (file: string): string => readFileSync(path.join(cwd, file), 'utf8');
  const issue = (subject: string, issuer: string | undefined, isCa: boolean): Pair => {
    const signer = issuer === undefined ? '' : ` -CA ${issuer}.crt -CAkey ${issuer}.key`;
    openssl(
      `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=${subject} -keyout ${subject}.key -out ${subject}.crt -addext basicConstraints=CA:${isCa}${signer}`,
    );
    return { cert: read(`${subject}.crt`), key: read(`${subject}.key`) };
  };
  try {
    const [ca, middle] = [issue(name, undefined, true), issue('middle', name, true)];
    const [alice, revoked, nested] = [
      issue('alice', name, false),
      issue('revoked', name, false),
      issue('nested', 'middle', false),
    ];
    writeFileSync(path.join(cwd, 'index'), '');
    writeFileSync(path.join(cwd, 'ca.cnf'), '[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=1\n');
    const asCa = `ca -config ca.cnf -name own -cert ${name}.crt -keyfile ${name}.key`;
    openssl(`${asCa} -revoke revoked.crt`);
    return {
      ca: ca.cert,
      crl: openssl(`${asCa} -gencrl`),
      alice,
      revoked,
      nested: { ...nested, cert: nested.cert + middle.cert },
    };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
