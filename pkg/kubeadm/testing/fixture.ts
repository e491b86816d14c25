import { mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import { memoryDirectory } from '../../base/testing/memory-directory.ts';
import type { HostDefaults } from '../config/defaults.ts';
import { initSettings, type InitSettings } from '../config/load.ts';
import { readDocuments } from '../config/read-documents.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { Patches } from '../node/patches.ts';
import { NodeFiles } from '../node/files.ts';
import type { Host } from '../node/host.ts';
import type { RunContext } from '../node/run-context.ts';

export const testHostDefaults: HostDefaults = {
  hostname: 'm-k8s',
  address: () => '192.168.1.10',
  randomToken: () => 'abcdef.0123456789abcdef',
};

export const startMs = Date.UTC(2026, 5, 1);

/** Returns the settings for a configuration file. */
export function settingsOf(text = 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n'): InitSettings {
  return initSettings(readDocuments(Buffer.from(text), 'test.yaml'), testHostDefaults);
}

export function nodeOf({ cluster, init }: InitSettings = settingsOf()): ControlPlaneNode {
  return { cluster, nodeName: init.nodeRegistration.name, endpoint: init.localAPIEndpoint };
}

/** Returns a host that passes all preflight checks. */
export function fakeHost(changes: Partial<Host> = {}): Host {
  return {
    hostname: 'm-k8s',
    isRoot: true,
    cpuCount: 2,
    memoryBytes: 4 * 2 ** 30,
    address: () => '192.168.1.10',
    addressTowards: () => Promise.resolve('192.168.1.10'),
    isPortFree: () => Promise.resolve(true),
    socketError: () => Promise.resolve(undefined),
    lookupError: () => Promise.resolve(undefined),
    checkHealth: () => Promise.resolve(true),
    hasCommand: (name) => name !== 'systemctl',
    processes: () => [],
    run: () => Promise.resolve({ code: 0, stdout: '', stderr: '' }),
    ...changes,
  };
}

/** RSA keys would take most of a test's time. */
export function fastSettings(): InitSettings {
  return settingsOf(
    'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nencryptionAlgorithm: ECDSA-P256\n',
  );
}

export interface NodeFixture {
  readonly context: RunContext;
  readonly files: NodeFiles;
  /** All output in order, including warnings. */
  readonly lines: string[];
  remove(): void;
}

/** Returns a kubeconfig without credentials, for a fake API server. */
export function plainKubeconfig(server: string): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'a',
    clusters: [{ name: 'a', cluster: { server } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    users: [{ name: 'a', user: {} }],
  });
}

/** Returns a node whose file system is a temporary directory. */
export function createFixture(host: Partial<Host> = {}): NodeFixture {
  const directory = mkdtempSync(path.join(memoryDirectory, 'kubeadm-test-'));
  const files = new NodeFiles(directory);
  const lines: string[] = [];
  const onProgress = (line: string): void => {
    lines.push(line);
  };
  return {
    files,
    lines,
    remove: () => rmSync(directory, { recursive: true, force: true }),
    context: {
      files,
      host: fakeHost(host),
      clock: new VirtualClock(startMs),
      random: new SeededRandom(1),
      printLine: onProgress,
      warn: onProgress,
      dryRun: false,
      patches: new Patches(),
    },
  };
}
