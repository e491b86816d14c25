import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import { serveInOrder } from '../../../base/http/http-order.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import type { RegistryMirror } from '../../model/config/cluster-settings.ts';
import { serveUntil, type ListenAddress } from '../../host/serve-until.ts';
import { hostnameOf, isLoopback } from '../outbound/host-proxy.ts';
import { mirrorApi, registryApi } from '../outbound/hosts-files.ts';
import { ImageCatalog, type OtherImages } from './image-catalog.ts';
import { isDigest } from '../oci/oci.ts';
import { isLocalRegistry, type PushedImages } from './pushed-images.ts';
import {
  isRepositoryName,
  RegistryError,
  registryListener,
  sendContent,
  type Content,
  type ContentRequest,
} from './registry-api.ts';

/** Carries the key that tells a node from a pod that shares the node's network. */
export const keyHeader = 'x-coxswain-machine';

/** Only nodes get the other images. */
export interface NodeImagesOptions extends OtherImages {
  /** Absent: every client counts as a node. */
  readonly key?: string | undefined;
  /** The cluster's local registry. Only nodes get its images. */
  readonly pushed?: { readonly port: number; readonly images: PushedImages } | undefined;
  /** Set unless the cluster is offline. Only an offline cluster gets built-in images. */
  readonly isOnline?: boolean | undefined;
  /** Whether the cluster's settings keep it from a registry. Only then is the tag of a pulled image served. */
  readonly isOffline?: ((registry: string) => boolean) | undefined;
  /** Returns what an external registry has under a full image name now. */
  readonly registryDigest?: ((name: string) => Promise<string | undefined>) | undefined;
  /**
   * Returns advice for a missing image. Return undefined if the client tries the real registry next, because it would
   * report this response instead of that registry's.
   */
  readonly advice?: ((registry: string) => string | undefined) | undefined;
}

/**
 * Parses a request. containerd names the registry in `ns`. Docker cannot, so cri-docker prefixes the repository with
 * it, and writes a colon as __.
 */
export function parseContentRequest({ method, url = '/' }: IncomingMessage): ContentRequest | undefined {
  const { pathname, searchParams } = new URL(url, 'http://registry');
  const [, name = '', kind, reference = ''] = /^\/v2\/(.+)\/(manifests|blobs)\/(\w[\w.:-]*)$/.exec(pathname) ?? [];
  if ((kind !== 'manifests' && kind !== 'blobs') || (method !== 'GET' && method !== 'HEAD')) return undefined;
  const [first = '', ...rest] = name.split('/');
  const isPrefixed = !searchParams.has('ns') && rest.length > 0 && /\.|__|^localhost$/.test(first);
  const registry = isPrefixed ? first.replace('__', ':') : (searchParams.get('ns') ?? undefined);
  const repository = isPrefixed ? rest.join('/') : name;
  const isValid = isRepositoryName(repository) && /^(\w[\w.-]*|\[[\da-f:]+\])(:\d+)?$/i.test(registry ?? 'docker.io');
  return isValid ? { registry, repository, kind, reference } : undefined;
}

/**
 * Whether a registry's name suggests a node or a Service. localhost without a port does not, because Podman gives that
 * name to every image that it builds.
 */
function mayBeInCluster(registry: string): boolean {
  if (registry === 'localhost' || !URL.canParse(`https://${registry}`)) return false;
  const hostname = hostnameOf(registryApi(registry));
  return isIP(hostname) !== 0 || isLoopback(hostname) || /^[^.]+$|\.svc(\.|$)/.test(hostname);
}

/**
 * Redirects containerd to the host that it would try next: the registry's first mirror, or else the registry. When all
 * hosts fail, containerd reports the error of the first, so a 404 would hide a rate limit or a bad certificate. Returns
 * false for another client, and for a registry that an offline cluster cannot reach.
 */
export function redirectToNextHost(
  { url = '/' }: IncomingMessage,
  response: ServerResponse,
  { offline, mirrors }: { readonly offline: boolean; readonly mirrors: readonly RegistryMirror[] },
): boolean {
  const { pathname, search, searchParams } = new URL(url, 'http://registry');
  const registry = searchParams.get('ns');
  const mirror = mirrors.find((each) => each.registry === registry);
  if (registry === null) return false;
  if (offline && mirror === undefined && !mayBeInCluster(registry)) return false;
  const rest = pathname.slice('/v2'.length);
  const location = mirror === undefined ? registryApi(registry).href + rest : mirrorApi(mirror).href + rest + search;
  response.writeHead(307, { location, 'content-length': 0 }).end();
  return true;
}

function taggedName({ registry = 'docker.io', repository, reference }: ContentRequest): string {
  return `${registry}/${repository}:${reference}`;
}

/** The images that nodes get without an external registry, by full name: loaded, pushed, saved and built-in ones. */
export class NodeImages {
  readonly #options: NodeImagesOptions;
  readonly #forNodes: ImageCatalog;
  readonly #forOthers: ImageCatalog;
  readonly #replacedLoads = new Set<string>();
  constructor(layout: string, options: NodeImagesOptions) {
    this.#options = options;
    this.#forNodes = new ImageCatalog(layout, options);
    this.#forOthers = new ImageCatalog(layout);
  }

  isNode({ headers }: IncomingMessage): boolean {
    return this.#options.key === undefined || headers[keyHeader] === this.#options.key;
  }

  /** Whether a registry is the cluster's local one. */
  isLocal(registry: string | undefined): boolean {
    return isLocalRegistry(registry, this.#options.pushed?.port);
  }

  /** Whether a tag was pushed after an image had been loaded under it. `before` is what the registry had at the load. */
  async #wasPushed(wanted: ContentRequest, before: string | undefined): Promise<boolean> {
    const { pushed, registryDigest } = this.#options;
    if (this.isLocal(wanted.registry)) {
      const push = await pushed?.images.latestPush(wanted.repository, wanted.reference);
      return push !== undefined && push !== before;
    }
    if (before === undefined) return false;
    const name = taggedName(wanted);
    const load = `${name} ${before}`;
    const now = await registryDigest?.(name);
    // A registry that does not respond must not bring back an image that a push has replaced.
    if (now === undefined) return this.#replacedLoads.has(load);
    if (isDigest(now) && now !== before) this.#replacedLoads.add(load);
    else this.#replacedLoads.delete(load);
    return this.#replacedLoads.has(load);
  }

  async #find(wanted: ContentRequest, isNode: boolean): Promise<Content | undefined> {
    const { pushed, isOnline, isOffline } = this.#options;
    const found = (isNode ? this.#forNodes : this.#forOthers).find(wanted);
    // A digest names the same content everywhere.
    if (wanted.reference === found?.digest) return found;
    const isPreferred = found?.origin === 'loaded' || (found?.origin === 'saved' && !this.isLocal(wanted.registry));
    if (isPreferred && !(isNode && (await this.#wasPushed(wanted, found.registryDigest)))) return found;
    if (isNode && this.isLocal(wanted.registry)) return (await pushed?.images.find(wanted)) ?? found;
    if (found === undefined || isPreferred) return undefined;
    const { registry = 'docker.io' } = wanted;
    if (found.origin === 'pulled') return isOffline?.(registry) === true ? found : undefined;
    if (found.origin !== 'built-in') return found;
    // An offline cluster can still have a mirror of the registry.
    return isOnline === true || isOffline?.(registry) === false ? undefined : found;
  }

  /** Serves a request, or throws RegistryError. `elsewhere` is tried first, and returns whether it has responded. */
  async handle(
    request: IncomingMessage,
    response: ServerResponse,
    elsewhere?: (wanted: ContentRequest) => Promise<boolean>,
  ): Promise<void> {
    if (request.url === '/v2/') {
      response.end('{}');
      return;
    }
    const [wanted, isNode] = [parseContentRequest(request), this.isNode(request)];
    if (wanted === undefined) throw new RegistryError(404, 'UNSUPPORTED', 'not found');
    const content = await this.#find(wanted, isNode);
    if (content !== undefined) return sendContent(request, response, content);
    if (isNode && !this.isLocal(wanted.registry) && (await elsewhere?.(wanted)) === true) return;
    if (wanted.kind === 'blobs') throw new RegistryError(404, 'BLOB_UNKNOWN', 'blob unknown');
    const advice = this.isLocal(wanted.registry)
      ? `push it to ${wanted.registry} first`
      : this.#options.advice?.(wanted.registry ?? 'docker.io');
    if (advice === undefined) throw new RegistryError(404, 'MANIFEST_UNKNOWN', 'manifest unknown');
    const absent = (isNode ? this.#forNodes : this.#forOthers).describeAbsent(wanted);
    // containerd sends HEAD, and shows the status line of every response except 404. Docker shows the body of a 404.
    throw new RegistryError(request.method === 'HEAD' ? 403 : 404, 'MANIFEST_UNKNOWN', `${absent}; ${advice}`);
  }
}

/** A read-only registry for the images of one OCI layout. Nodes try it first for images of any registry. */
export function layoutRegistry(layout: string, place: ListenAddress, options: NodeImagesOptions = {}): Runnable {
  const images = new NodeImages(layout, options);
  const network = { offline: options.isOnline !== true, mirrors: [] };
  const listener = registryListener((request, response) =>
    images.handle(request, response, () => Promise.resolve(redirectToNextHost(request, response, network))),
  );
  return { name: 'registry', run: (signal) => serveUntil(serveInOrder(createServer(listener)), place, signal) };
}
