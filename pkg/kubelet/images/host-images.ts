import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { get } from 'node:http';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { decryptText } from '../../base/crypto/aes-gcm.ts';
import { errorMessage, isNotFound } from '../../base/errors.ts';
import { parseJsonObject, textsOf } from '../../base/json.ts';
import type { Logger } from '../../base/log.ts';
import type { AuthConfig } from '../../generated/grpc/cri.ts';
import { dockerConfigEntries, lookUp } from './docker-config.ts';

/** The file that a local cluster's driver writes to each node (pkg/cluster/images/store/built-in-images.ts). */
interface Settings {
  readonly offline?: boolean;
  /** Set by the Debian package. No command of a host configures such a node, and `offline` blocks no traffic. */
  readonly isServer?: boolean;
  /** Image IDs by full name. */
  readonly builtIn?: Readonly<Record<string, readonly string[]>>;
  /** The response is encrypted with `encryptionKey`. */
  readonly credentials?: { readonly url: string; readonly key: string; readonly encryptionKey: string };
  /** The program that gives the node its own copy of the layers of a container, whose ID is its argument. */
  readonly copyLayers?: string;
}

/** Longer than the host's timeout for a credential helper. */
const requestMsMax = 40_000;
const deniedPattern = /unauthorized|authorization failed|access denied|denied:|no basic auth|403 Forbidden/i;
/** The first request of a pull got no connection, from the node or from the host that pulls for it. */
const unreachablePattern = /(?:\/v2\/|\/manifests\/[^"]*)": dial tcp|the host cannot reach /;
const offlineAdvice =
  'the cluster is offline, so it reaches only registries that run in it: use "coxswain load IMAGE", or run "coxswain start --offline=false"';

function builtInAdvice(isServer: boolean): string {
  const fix = isServer
    ? 'add COXSWAIN_OFFLINE=1 to /etc/default/coxswain on the node, and run "systemctl restart coxswain-images"'
    : 'run "coxswain start --offline"';
  return `to use the built-in image of this name, which differs from the official one, ${fix}`;
}

/** Image settings that the host of a local cluster passes to a node. On other nodes, the file is absent. */
export class HostImages {
  readonly #file: string;
  readonly #logger: Logger;
  constructor({ logger }: { readonly logger: Logger }, file = '/etc/coxswain/images.json') {
    this.#file = file;
    this.#logger = logger;
  }

  async #settings(): Promise<Settings> {
    try {
      return (JSON.parse(await readFile(this.#file, 'utf8')) as Settings | null) ?? {};
    } catch (err) {
      if (!isNotFound(err)) this.#logger.warn({ file: this.#file }, 'cannot read the image settings');
      return {};
    }
  }

  /** Whether this is a node of a local cluster, whose credentials include the logins of the host's user. */
  async isPresent(): Promise<boolean> {
    return Object.keys(await this.#settings()).length > 0;
  }

  /** Returns a sentence for a failed pull, if the cluster's settings can be the cause. */
  async pullAdvice(fullName: string, error: string): Promise<string | undefined> {
    const { offline = false, isServer = false, builtIn } = await this.#settings();
    const isUnreachable = unreachablePattern.test(error);
    if (offline) return isUnreachable && !isServer ? offlineAdvice : undefined;
    if (deniedPattern.test(error)) return this.#loginAdvice(fullName.replace(/\/.*/, ''));
    return builtIn?.[fullName] !== undefined && isUnreachable ? builtInAdvice(isServer) : undefined;
  }

  async #loginAdvice(registry: string): Promise<string | undefined> {
    const file = path.join(path.dirname(this.#file), 'logins.json');
    const content = await readFile(file, 'utf8').catch(() => '');
    const { named, howToName } = parseJsonObject(content) ?? {};
    if (typeof howToName !== 'string') return undefined;
    if (textsOf(named).includes(registry))
      return `if the image is private, check "docker login ${registry}" on the host`;
    return `if the image is private, add a pull secret, or to use your own login, ${howToName.replace('REGISTRY', registry)}`;
  }

  /** Returns a result if the image is one that Coxswain builds under the name of a public image. */
  async builtIn(fullName: string, id: string): Promise<{ readonly offline: boolean } | undefined> {
    const { builtIn, offline = false } = await this.#settings();
    return builtIn?.[fullName]?.includes(id) === true ? { offline } : undefined;
  }

  /** The runtime cannot map the IDs of layers that the node shares with others. Rejects if they cannot be copied. */
  async prepareForUserNamespace(containerId: string): Promise<void> {
    const { copyLayers } = await this.#settings();
    if (copyLayers !== undefined) await promisify(execFile)(copyLayers, [containerId]);
  }

  /** Returns the host user's login for an image's registry, if the user has named that. It is never stored. */
  async credentials(fullName: string): Promise<readonly AuthConfig[]> {
    const { credentials } = await this.#settings();
    if (credentials === undefined) return [];
    const [registry = ''] = fullName.split('/');
    try {
      const body = await new Promise<string>((resolve, reject) => {
        const url = `${credentials.url}?registry=${encodeURIComponent(registry)}`;
        const headers = { 'x-coxswain-machine': credentials.key };
        get(url, { headers, agent: false, signal: AbortSignal.timeout(requestMsMax) }, (response) => {
          if (response.statusCode === 200) resolve(text(response));
          else response.destroy(new Error(`the host responded with status ${response.statusCode}`)).on('error', reject);
        }).on('error', reject);
      });
      const config = decryptText(Buffer.from(body, 'base64'), credentials.encryptionKey);
      return lookUp(dockerConfigEntries(config, true) ?? [], fullName).map(({ auth }) => auth);
    } catch (err) {
      this.#logger.warn({ registry, cause: errorMessage(err) }, "cannot get the host's registry credentials");
      return [];
    }
  }
}
