import { initializedMachine } from '../testing/initialized-node.ts';
import { phasesTwice, type PhaseTwice } from '../testing/phases-twice.ts';
import { nodeOf } from '../testing/fixture.ts';
import { otherServer, ownCertificate, secondCluster } from '../testing/user-changes.ts';
import { authorities } from './certificates.ts';
import { renewableOf, renewCertificate, type RenewableRow } from './renew.ts';

const { cluster } = nodeOf();
const renewable = renewableOf(cluster);

function rowOf({ place, authority }: RenewableRow): PhaseTwice {
  if (place.kind === 'kubeconfig')
    return {
      renews: true,
      keeps: {
        'the server to a load balancer': otherServer(place.file),
        'nothing but adds a cluster': secondCluster(place.file),
      },
    };
  const signer = authorities.find(({ name }) => name === authority)?.base ?? '';
  return { renews: true, keeps: { 'the certificate for one with more names': ownCertificate(place.base, signer, 1) } };
}

phasesTwice('kubeadm certs renew', {
  phases: renewable.map((row) => ({
    name: row.name,
    prose: row.longName,
    run: async ({ files, nowMs }: Parameters<typeof renewCertificate>[2]) => {
      await renewCertificate(row, cluster, { files, nowMs });
    },
  })),
  begin: () => initializedMachine({ only: ['certs', 'kubeconfig'] }),
  context: (machine) => ({ files: machine.files, nowMs: machine.clock.nowMs() }),
  rows: Object.fromEntries(renewable.map((row) => [row.name, rowOf(row)])),
});
