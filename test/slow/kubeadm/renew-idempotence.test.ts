import { initializedNode } from '../../../pkg/kubeadm/testing/initialized-node.ts';
import { testPhaseIdempotence, type PhaseExpectation } from '../../../pkg/kubeadm/testing/phase-idempotence.ts';
import { nodeOf } from '../../../pkg/kubeadm/testing/fixture.ts';
import { otherServer, customCertificate, secondCluster } from '../../../pkg/kubeadm/testing/user-changes.ts';
import { caSpecs } from '../../../pkg/kubeadm/pki/certificates.ts';
import { renewableOf, renewCertificate, type RenewableRow } from '../../../pkg/kubeadm/pki/renew.ts';

const { cluster } = nodeOf();
const renewable = renewableOf(cluster);

function rowOf({ place, authority }: RenewableRow): PhaseExpectation {
  if (place.kind === 'kubeconfig')
    return {
      renews: true,
      keeps: {
        'the server to a load balancer': otherServer(place.file),
        'nothing but adds a cluster': secondCluster(place.file),
      },
    };
  const signer = caSpecs.find(({ name }) => name === authority)?.base ?? '';
  return {
    renews: true,
    keeps: { 'the certificate for one with more names': customCertificate(place.base, signer, 1) },
  };
}

testPhaseIdempotence('kubeadm certs renew', {
  phases: renewable.map((row) => ({
    name: row.name,
    description: row.longName,
    run: async ({ files, nowMs }: Parameters<typeof renewCertificate>[2]) => {
      await renewCertificate(row, cluster, { files, nowMs });
    },
  })),
  begin: () => initializedNode({ only: ['certs', 'kubeconfig'] }),
  context: (simulated) => ({ files: simulated.files, nowMs: simulated.clock.nowMs() }),
  rows: Object.fromEntries(renewable.map((row) => [row.name, rowOf(row)])),
});
