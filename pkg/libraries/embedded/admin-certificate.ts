import { certifyKeys, type KeyPair } from '../../base/pki/certificates.ts';
import { generateKeys, generateKeysSync, type KeyObjects } from '../../base/pki/keys.ts';
import { validity } from './identity.ts';

/** Some clients read only RSA keys, such as fabric8 6 without BouncyCastle. */
const algorithm = 'RSA-2048';

/**
 * The certificate in the administrator's kubeconfig. Generating its key takes several times as long as starting a
 * control plane, so a start never waits for it.
 */
class AdminCertificate {
  readonly #ca: KeyPair;
  #pair: KeyPair | undefined;
  #preparation: Promise<void> | undefined;

  constructor(ca: KeyPair) {
    this.#ca = ca;
  }

  /** Generates the key in the thread pool. Call this early if the kubeconfig is certain to be read. */
  prepare(): Promise<void> {
    if (this.#pair !== undefined) return Promise.resolve();
    this.#preparation ??= generateKeys(algorithm).then((keys) => {
      this.#pair ??= this.#certify(keys);
    });
    return this.#preparation;
  }

  /** Unless `prepare` has finished, the first call blocks while it generates the key. */
  pair(): KeyPair {
    this.#pair ??= this.#certify(generateKeysSync(algorithm));
    return this.#pair;
  }

  #certify(keys: KeyObjects): KeyPair {
    const subject = { commonName: 'kubernetes-admin', organizations: ['system:masters'] };
    return certifyKeys(this.#ca, { ...subject, usages: ['client auth'], ...validity }, keys);
  }
}

const certificates = new WeakMap<KeyPair, AdminCertificate>();

/** Returns the administrator's certificate for a CA. Each CA has its own. */
export function adminCertificateOf(ca: KeyPair): AdminCertificate {
  const certificate = certificates.get(ca) ?? new AdminCertificate(ca);
  certificates.set(ca, certificate);
  return certificate;
}
