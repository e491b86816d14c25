/**
 * Remembers the clusters for which the user has run `coxswain docker-env`. A shell or an editor keeps those variables
 * after a deletion, so the next cluster in the same directory must open its builder too.
 */
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { sha256 } from '../base/digest.ts';
import { clustersDirectory } from './home-directories.ts';
import type { Environment } from './host/host-user.ts';
import type { DriverName } from './model/contracts/driver-features.ts';
import { StoredFile } from './model/state/stored-file.ts';

/** What the variables depend on. */
interface BuilderPlace {
  readonly stateDirectory: string;
  readonly driver: DriverName;
}

interface BuilderSettings {
  readonly cacheBytesMax: number;
}

function recordsDirectory(env: Environment): string {
  return path.join(path.dirname(clustersDirectory(env)), 'docker-env');
}

function recordFile({ stateDirectory, driver }: BuilderPlace): StoredFile<BuilderSettings> {
  const digest = sha256(path.resolve(stateDirectory)).toString('hex').slice(0, 16);
  return new StoredFile(`${driver}-${digest}.json`, {
    decode: (text) => JSON.parse(text) as BuilderSettings,
    encode: (settings) => JSON.stringify(settings),
  });
}

export function rememberDockerEnv(place: BuilderPlace, settings: BuilderSettings, env: Environment): Promise<void> {
  return recordFile(place).write(recordsDirectory(env), settings);
}

export function rememberedDockerEnv(place: BuilderPlace, env: Environment): BuilderSettings | undefined {
  return recordFile(place).read(recordsDirectory(env));
}

export function forgetAllDockerEnvs(env: Environment): Promise<void> {
  return rm(recordsDirectory(env), { recursive: true, force: true });
}
