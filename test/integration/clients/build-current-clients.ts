/** Builds kubectl and a program that uses client-go, from the libraries of each version. Does nothing without Go. */
import { buildCommand, commandVersions, isGoInstalled } from '../../upstream/oracles/api/programs.ts';

async function main(): Promise<void> {
  if (!isGoInstalled()) {
    process.stderr.write(
      'The current versions of kubectl and client-go are not tested, because Go is not installed.\n',
    );
    return;
  }
  for (const version of commandVersions) {
    process.stderr.write(`Building kubectl and client-go ${version}. The first build takes minutes.\n`);
    await buildCommand('kubectl', version);
    await buildCommand('client-go', version);
  }
}

void main();
