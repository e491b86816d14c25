import { readdirSync } from 'node:fs';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { diagnoseOnFailure } from './diagnose-on-failure.ts';
import { recordOnFailure } from './record-on-failure.ts';
import { noteCluster, runWithEvidence, sharedClusters, type Evidence } from './running-tests.ts';

const evidence: Evidence = { concerns: () => true, preserve: async () => undefined, report: async () => 'evidence' };
const hang = (): Promise<void> => new Promise(() => undefined);
const fail = (): Promise<void> => Promise.reject(new Error('failed'));
const cluster = { kubeconfig: 'not a kubeconfig' };

let printed: unknown[];
let noted: ReturnType<typeof noteCluster>;
beforeEach(() => {
  printed = [];
  jest.spyOn(process.stderr, 'write').mockImplementation((text) => printed.push(text) > 0);
  noted = noteCluster(cluster);
});
afterEach(async () => {
  await noted.beforeLoss(true);
  jest.restoreAllMocks();
});

test('another copy of the module knows the same clusters', async () => {
  await jest.isolateModulesAsync(async () => {
    const copy = await import('./running-tests.ts');
    expect(copy.sharedClusters).not.toBe(sharedClusters);
    expect(copy.sharedClusters()).toEqual([cluster]);
  });
});

test('a test that has timed out is reported once, before its cluster is reset', async () => {
  void runWithEvidence('slow', evidence, hang, []);
  await Promise.all([noted.beforeLoss(false), noted.beforeLoss(false)]);
  expect(printed).toEqual(['slow did not finish. evidence\n']);
});

test('a test that resets its own cluster has not timed out', async () => {
  const resetAndFail = (): Promise<void> => noted.beforeLoss(false).then(fail);
  await expect(runWithEvidence('test', evidence, resetAndFail, [])).rejects.toThrow('failed\n\nevidence');
  expect(printed).toEqual([]);
});

test("a concurrent test's cluster is not shared", async () => {
  const useOwnCluster = async (): Promise<void> => {
    const { beforeLoss } = noteCluster({ kubeconfig: 'other' });
    expect(sharedClusters()).toEqual([cluster]);
    await beforeLoss(true);
  };
  await runWithEvidence('test', evidence, useOwnCluster, []);
});

test('Vitest reports a timeout even if the cluster is never reset', async () => {
  const onTestFailed = jest.fn<void, [() => Promise<void>]>();
  void runWithEvidence<[unknown]>('slow', evidence, hang, [{ onTestFailed }]);
  await onTestFailed.mock.lastCall?.[0]();
  expect(printed).toEqual(['slow did not finish. evidence\n']);
});

test('the error of an aborted signal gets the evidence', async () => {
  const abort = (): void => AbortSignal.abort().throwIfAborted();
  await expect(runWithEvidence('test', evidence, abort, [])).rejects.toThrow(/aborted\n\nevidence/);
});

test('the evidence is printed if the error cannot take it', async () => {
  const error = Object.freeze(new Error('frozen'));
  await expect(runWithEvidence('test', evidence, () => Promise.reject(error), [])).rejects.toBe(error);
  expect(printed).toEqual(['test failed. evidence\n']);
});

test('diagnoseOnFailure reports a timeout only when its own cluster is lost', async () => {
  void diagnoseOnFailure(() => ({ kubeConfig: cluster.kubeconfig }), hang, { title: 'slow' })();
  await noteCluster({ kubeconfig: 'other' }).beforeLoss(true);
  expect(printed).toEqual([]);
  await noted.beforeLoss(true);
  expect(printed).toEqual([expect.stringContaining('slow did not finish. Could not diagnose')]);
});

test('recordOnFailure runs the test if a cluster is unreachable, and says why it has no recording', async () => {
  const folder = temporaryDirectory('recordings-');
  await expect(recordOnFailure(fail, { folder })()).rejects.toThrow('failed\n\nCould not record the cluster');
  await noted.beforeLoss(true);
  await expect(recordOnFailure(fail, { folder })()).rejects.toThrow('this process has no running cluster');
  expect(readdirSync(folder)).toEqual([]);
});
