import path from 'node:path';
import { hostCaBundle } from '../images/outbound/host-cas.ts';
import { proxyFor } from '../images/outbound/host-proxy.ts';
import type { Environment } from '../host/host-user.ts';
import { defaultRetryPolicy, type DownloadOptions } from './download.ts';
import { httpClient } from './http-get.ts';
import { sharedDownloads } from './shared-cache.ts';

/** The Debian archives from which packages come, and the settings for downloading them. */
export interface PackageSources extends DownloadOptions {
  /** A base URL. */
  readonly mirror: string;
  /** The base URL of Debian's security archive, or undefined if it is unknown. */
  readonly security: string | undefined;
  /** Whether the user has named a mirror, but not that of the security archive. Then the latter may not exist. */
  readonly isSecurityGuessed: boolean;
  /** The base URL of the releases that mirrors have dropped. */
  readonly archive: string;
  /** The base URL of the snapshot archive. A user who names a mirror has to name this too, or it is not asked. */
  readonly snapshot: string | undefined;
  /** The base URL of the releases of Node.js. */
  readonly nodejsMirror: string;
  /** The file with the OpenPGP keys that sign the archives' indexes. */
  readonly keyring: string;
  /** Is told about packages that are older than the pinned ones. */
  readonly onWarning?: (warning: string) => void;
}

/** Files are verified by checksum, so Debian's servers are used over HTTP, unless only HTTPS has a proxy. */
function debianUrl(hostname: string, env: Environment): string {
  const hasProxy = (scheme: string): boolean => proxyFor(new URL(`${scheme}://${hostname}`), env) !== undefined;
  try {
    return `${!hasProxy('http') && hasProxy('https') ? 'https' : 'http'}://${hostname}/debian`;
  } catch {
    // An invalid proxy variable is reported by the first download. A cached build needs none.
    return `https://${hostname}/debian`;
  }
}

export interface SourceOptions {
  readonly deployDirectory: string;
  /** Downloads trust these CAs in addition to the host's. */
  readonly caFiles?: readonly string[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

export function packageSources(env: Environment, { deployDirectory, caFiles, signal }: SourceOptions): PackageSources {
  const base = (name: string, hostname: string): string => (env[name] || debianUrl(hostname, env)).replace(/\/$/, '');
  const mirror = base('DEBIAN_MIRROR', 'deb.debian.org');
  const security = env['DEBIAN_SECURITY_MIRROR']?.replace(/\/$/, '');
  // Mirrors have /debian-security next to /debian. If the URL has no path, the suffix would name another host.
  const sibling = /:\/\/[^/]+\/./.test(mirror) ? `${mirror}-security` : undefined;
  const defaultSnapshot = env['DEBIAN_MIRROR'] ? undefined : new URL(debianUrl('snapshot.debian.org', env)).origin;
  return {
    mirror,
    security: security || sibling,
    isSecurityGuessed: !security && Boolean(env['DEBIAN_MIRROR']),
    archive: base('DEBIAN_ARCHIVE', 'archive.debian.org'),
    snapshot: env['DEBIAN_SNAPSHOT']?.replace(/\/$/, '') || defaultSnapshot,
    nodejsMirror: env['NODEJS_ORG_MIRROR']?.replace(/\/$/, '') || 'https://nodejs.org/dist',
    keyring: path.join(deployDirectory, 'images/debian-archive-keyring.asc'),
    get: httpClient(env, () => hostCaBundle(env, caFiles)),
    retry: defaultRetryPolicy,
    signal,
    store: sharedDownloads(env),
  };
}

/** For downloads that a cache can do without. An offline host should not wait long for them at every start. */
export function withoutRetries(sources: PackageSources): PackageSources {
  return { ...sources, retry: { ...sources.retry, attempts: 1, timeoutMs: 3000 } };
}
