/** Compares two ways to a cluster in which cert-manager works: a new installation, and a saved cluster. */
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { repository } from '../../support/checkout.ts';
import { TestCluster } from '../../support/test-cluster.ts';
import { Cluster } from '../../upstream/ecosystem/cluster.ts';
import { manifestFiles, substituteImages } from '../../upstream/ecosystem/inputs.ts';
import { certManager, installCertManager } from '../../upstream/ecosystem/projects/cert-manager.ts';
import { MeasuredCluster } from './measured-cluster.ts';
import type { Figures } from './report.ts';

export interface OperatorInputs {
  readonly chart: string;
  /** Archives to load into the new cluster. Without any, the nodes pull the images. */
  readonly images: readonly string[];
}

/** Finds the chart and the images as `make ecosystem` does, with the directories of its MANIFESTS and IMAGES. */
export async function operatorInputs(manifests: readonly string[], images: readonly string[]): Promise<OperatorInputs> {
  const files = await manifestFiles(certManager, manifests, path.join(repository, '.cache/ecosystem/manifests'));
  return {
    chart: must(files['cert-manager.tgz'], 'cert-manager has a chart'),
    images: substituteImages(certManager, images),
  };
}

/** Needs the webhook, which admits both objects, and the controller, which issues the certificate. */
async function issueCertificate(cluster: Cluster, name: string): Promise<void> {
  await cluster.apply(`
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: ${name}}
spec: {selfSigned: {}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: ${name}}
spec: {commonName: ${name}, secretName: ${name}, privateKey: {algorithm: ECDSA}, issuerRef: {name: ${name}}}
`);
  await cluster.waitFor('default', 'condition=Ready', `certificate/${name}`);
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1000;
}

/** Each time ends when cert-manager has issued a new certificate. */
export async function measureOperator({ chart, images }: OperatorInputs, flags: readonly string[]): Promise<Figures> {
  const measured = new MeasuredCluster('.', 'create', false);
  const cluster = new Cluster(new TestCluster({ name: 'bench', home: measured.directory }));
  const file = path.join(measured.directory, 'bench.tar');
  try {
    await measured.warmCache();
    const installed = await secondsOf(async () => {
      (await measured.create(flags)).close();
      if (images.length > 0) await cluster.coxswain('load', ...images);
      await installCertManager(cluster, chart);
      await issueCertificate(cluster, 'installed');
    });
    await measured.save(file);
    await measured.delete();
    const restored = await secondsOf(async () => {
      (await measured.create([`--from=${file}`, ...flags.filter((flag) => flag === '--offline')])).close();
      await issueCertificate(cluster, 'restored');
    });
    return { 'created and installed, s': installed, 'restored, s': restored };
  } finally {
    await measured.close();
  }
}
