/**
 * Usage: tsx main.ts RELEASE KIND...
 *
 * Writes each KIND of file with this checkout, and requires that the built checkout RELEASE, of 2.1.0 or later, opens it
 * whole or rejects it. test/e2e/upgrade-from.sh runs this, and checks cluster snapshots itself.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { FileCheck } from './checkouts.ts';
import { checkContainerSnapshot } from './container-snapshot.ts';
import { checkControlPlaneState } from './control-plane-state.ts';
import { checkOperatorReport } from './operator-report.ts';
import { checkRecording } from './recording.ts';

const checks: Readonly<Record<string, FileCheck>> = {
  state: checkControlPlaneState,
  recording: checkRecording,
  report: checkOperatorReport,
  testcontainers: checkContainerSnapshot,
};

async function main([release = '', ...kinds]: readonly string[]): Promise<void> {
  for (const kind of kinds) {
    const check = checks[kind];
    if (check === undefined) {
      throw new Error(`unknown kind ${kind}; use ${Object.keys(checks).join(', ')}`);
    }
    const directory = await mkdtemp(path.join(tmpdir(), 'coxswain-new-files-'));
    try {
      process.stdout.write(`ok: ${kind}: ${await check(path.resolve(release), directory)}\n`);
    } finally {
      await rm(directory, { recursive: true });
    }
  }
}

void main(process.argv.slice(2));
