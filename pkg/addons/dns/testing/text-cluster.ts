import type { ClusterNames, EndpointRow, PortRow, ServiceRow } from '../cluster/cluster-names.ts';
import { InvalidationTokens } from '../cluster/invalidation-tokens.ts';
import type { InvalidationToken } from '../message.ts';

/**
 * A cluster described by text, with one object per line. Objects are in the namespace `default` unless the name
 * includes another one: web.shop.
 */
export class TextCluster implements ClusterNames {
  synced = true;
  readonly serial = 1;
  readonly #namespaces = new Set(['default']);
  readonly #services: ServiceRow[] = [];
  readonly #endpoints: EndpointRow[] = [];
  readonly #pods = new Set<string>();
  readonly #tokens = new InvalidationTokens();

  /** Adds an object. Returns false when the line does not describe one. */
  add(line: string): boolean {
    const [kind = '', full = '', ...rest] = line.split(' ');
    const [name = '', namespace = 'default'] = full.split('.');
    const fields = new Map(
      rest.filter((word) => word.includes('=')).map((word) => word.split('=') as [string, string]),
    );
    const addresses = rest.filter((word) => !word.includes('=') && !word.includes('/'));
    const ports = rest.filter((word) => word.includes('/')).map(portRow);
    switch (kind) {
      case 'namespace':
        this.#namespaces.add(name);
        return true;
      case 'cluster':
      case 'headless':
        this.#services.push({ namespace, name, kind, addresses, ports, externalName: '' });
        break;
      case 'external':
        this.#services.push({ namespace, name, kind, addresses: [], ports, externalName: addresses[0] ?? '' });
        break;
      case 'endpoint':
        this.#endpoints.push({
          namespace,
          service: name,
          address: addresses[0] ?? '',
          hostname: fields.get('hostname') ?? '',
          pod: fields.get('pod') ?? '',
          ports,
        });
        break;
      case 'pod':
        this.#pods.add(`${namespace}/${addresses[0] ?? ''}`);
        return true;
      default:
        return false;
    }
    this.#tokens.invalidate(`service/${namespace}/${name}`);
    return true;
  }

  hasNamespace(namespace: string): boolean {
    return this.#namespaces.has(namespace);
  }
  service(namespace: string, name: string): ServiceRow | undefined {
    return this.#services.find((row) => row.namespace === namespace && row.name === name);
  }
  endpoints(namespace: string, service: string): readonly EndpointRow[] {
    return this.#endpoints.filter((row) => row.namespace === namespace && row.service === service);
  }
  servicesAt(address: string): readonly ServiceRow[] {
    return this.#services.filter((row) => row.addresses.includes(address));
  }
  endpointsAt(address: string): readonly EndpointRow[] {
    return this.#endpoints.filter((row) => row.address === address);
  }
  hasPod(namespace: string, address: string): boolean {
    return this.#pods.has(`${namespace}/${address}`);
  }
  nodeAddresses(): readonly string[] {
    return [];
  }
  localHostAddresses(): readonly string[] {
    return [];
  }
  tokenOf(thing: string, key: string): InvalidationToken {
    return this.#tokens.get(`${thing}/${key}`);
  }
}

/** http:80/tcp */
function portRow(word: string): PortRow {
  const [name = '', port = '', protocol = ''] = word.split(/[:/]/);
  return { name, port: Number(port), protocol };
}
