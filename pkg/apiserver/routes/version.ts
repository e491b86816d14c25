import {
  gitVersionOf,
  minCompatibilityVersionOf,
  minorOf,
  type KubernetesVersion,
} from '../../base/kubernetes-version.ts';
import type { JsonObject } from '../../base/json.ts';
import type { RouteHandler } from './routes.ts';
import { methodNotAllowed } from '../contracts/api-error.ts';

/** Returns the server version for `kubectl version`. `commit` has 40 hexadecimal digits, `date` is RFC 3339. */
export function versionObject(
  build: {
    readonly commit: string;
    readonly date: string;
    readonly runtime: string;
  },
  version: KubernetesVersion,
): JsonObject {
  const minor = String(minorOf(version));
  return {
    major: '1',
    minor,
    emulationMajor: '1',
    emulationMinor: minor,
    minCompatibilityMajor: '1',
    minCompatibilityMinor: String(minorOf(minCompatibilityVersionOf(version))),
    gitVersion: gitVersionOf(version),
    gitCommit: build.commit,
    gitTreeState: 'clean',
    buildDate: build.date,
    goVersion: build.runtime,
    compiler: 'node',
    platform: 'linux/amd64',
  };
}

export function versionEndpoint(object: JsonObject): RouteHandler {
  const body = JSON.stringify(object, undefined, 2);
  return {
    path: '/version',
    handle: ({ info }) => {
      if (info.method !== 'GET') throw methodNotAllowed();
      return Promise.resolve({ kind: 'bytes', status: 200, contentType: 'application/json', body });
    },
  };
}
