import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { repository } from '../../support/checkout.ts';
import { withTestCluster } from '../../support/test-cluster.ts';
import { Cluster, clientDirectory } from './cluster.ts';
import { manifestFiles, substituteImages } from './inputs.ts';
import type { Project } from './project.ts';
import { projects } from './projects.ts';

const output = path.join(repository, '.cache/ecosystem');

/** Returns the words of a variable of `make ecosystem`. */
function words(name: string): readonly string[] {
  return process.env[name]?.split(/\s+/).filter((word) => word !== '') ?? [];
}

function directories(name: string): readonly string[] {
  const missing = words(name).find((directory) => !existsSync(directory));
  if (missing !== undefined) throw new OptionError(`${name}: ${missing} does not exist`);
  return words(name).map((directory) => path.resolve(directory));
}

function projectNamed(name: string): Project {
  const project = projects.find((candidate) => candidate.name === name);
  if (project !== undefined) return project;
  throw new OptionError(`PROJECTS: ${name} is not one of ${projects.map((known) => known.name).join(', ')}`);
}

async function runProject(project: Project, images: readonly string[], manifests: readonly string[]): Promise<void> {
  const files = await manifestFiles(project, manifests, path.join(output, 'manifests'));
  const substitutes = substituteImages(project, images);
  const logs = path.join(output, 'logs', project.name);
  rmSync(logs, { recursive: true, force: true });
  const flags = [...(project.createFlags ?? []), ...words('CREATE_FLAGS')];
  await withTestCluster(project.name, flags, async (created) => {
    const cluster = new Cluster(created);
    try {
      if (substitutes.length > 0) await cluster.coxswain('load', ...substitutes);
      await project.scenario(cluster, files);
    } catch (err) {
      mkdirSync(logs, { recursive: true });
      await cluster.coxswain('logs', project.name, logs).catch(errorMessage);
      const state = cluster.kubectl('get', 'pods,events', '--all-namespaces', '--output=wide');
      writeFileSync(path.join(logs, 'pods-and-events.txt'), await state.catch(errorMessage));
      process.stdout.write(`The cluster's logs are in ${logs}.\n`);
      throw err;
    }
  });
}

async function main(): Promise<number> {
  const named = words('PROJECTS').map(projectNamed);
  const images = directories('IMAGES');
  const manifests = directories('MANIFESTS');
  if (!existsSync(path.join(clientDirectory, 'helm')))
    throw new OptionError('kubectl and Helm are missing; run deploy/fetch-clients.sh on an x86-64 host');
  const totals = { passed: 0, failed: 0, skipped: 0 };
  const lines: string[] = [];
  const record = (result: keyof typeof totals, { name, version }: Project, detail: string): void => {
    const line = `${result.padEnd(8)}${name} ${version}: ${detail}\n`;
    totals[result]++;
    lines.push(line);
    process.stdout.write(`${line}\n`);
  };
  for (const project of named.length > 0 ? named : projects) {
    const missing = named.length > 0 ? undefined : project.missingHostFeature?.();
    if (missing !== undefined) {
      record('skipped', project, `needs ${missing}`);
      continue;
    }
    process.stdout.write(`== ${project.name} ${project.version}\n`);
    const startMs = performance.now();
    await runProject(project, images, manifests).then(
      () => record('passed', project, `${Math.round((performance.now() - startMs) / 1000)} s`),
      (err: unknown) => record('failed', project, errorMessage(err)),
    );
  }
  process.stdout.write(
    `${lines.join('')}${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped\n`,
  );
  return totals.failed === 0 ? 0 : 1;
}

main().then(
  (code) => process.exit(code),
  (err: unknown) => {
    process.stderr.write(`error: ${errorMessage(err)}\n`);
    process.exit(err instanceof OptionError ? 2 : 1);
  },
);
