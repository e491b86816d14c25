import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { ApiClient } from '../../api-client.ts';
import type { Trial } from './component-idempotence.ts';
import { runTrial, scenesOf } from './conflicts.ts';
import type { Component } from './memory-cluster.ts';

const writeMethods = ['create', 'createSubresource', 'update', 'patch', 'delete', 'deleteCollection', 'raw'];
/** A review is sent with POST, but stores nothing. */
const writeCall =
  /client\s*\.(create\w*|update|patch|delete\w*|raw(?=(<.*>)?\(\s*'(?!GET|POST',[^,]*reviews')))(<.*>)?\(/gi;

/**
 * Returns the calls in `directory` that write to the API server, but that none of the trials reaches. Each is given as
 * FILE:LINE, relative to the directory.
 */
export async function uncoveredWrites(
  directory: string,
  trials: readonly (readonly [Component, Trial])[],
): Promise<readonly string[]> {
  const callers = new Set<string>();
  for (const [component, trial] of trials) {
    const spied: Component = (client, deps, signal) => component(spyOnWrites(client, callers), deps, signal);
    for (const cluster of (await scenesOf(component, trial)).values()) await runTrial(cluster, spied, trial);
  }
  const stacks = [...callers].join('\n');
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !/\.test\.ts$|testing[/\\]/.test(file))
    .sort()
    .flatMap((file) => {
      const text = readFileSync(path.join(directory, file), 'utf8');
      return [...text.matchAll(writeCall)]
        .map((call) => `${file}:${text.slice(0, call.index + call[0].length).split('\n').length}`)
        .filter((place) => !stacks.includes(`${path.join(directory, place)}:`));
    });
}

/** Adds the stack frame of each caller of a write to `callers`. */
function spyOnWrites(client: ApiClient, callers: Set<string>): ApiClient {
  const methods = client as unknown as Record<string, (...args: unknown[]) => unknown>;
  for (const name of writeMethods) {
    const original = methods[name]?.bind(client);
    methods[name] = (...args) => {
      if (args[0] !== 'GET') callers.add(new Error('write').stack?.split('\n')[2] ?? '');
      return original?.(...args);
    };
  }
  const named = client.named.bind(client);
  client.named = (userAgent) => spyOnWrites(named(userAgent), callers);
  return client;
}
