import { Lessor } from '../lease/lessor.ts';
import type { AtLeader } from './leader-forwarding.ts';
import type { EtcdServer } from './etcd-server.ts';
import { LeaderLeases } from './leader-leases.ts';

const id = 7n;

/** The parts of a server that renewals use. `confirm` runs during the round to a majority. */
function leasesOf(
  lessor: Lessor,
  confirm: (server: { status: { term: number }; isLeader: boolean }) => void,
): LeaderLeases {
  const server = {
    status: { term: 3 },
    isLeader: true,
    state: { lessor },
    options: { clock: { monotonicMs: () => 1000 } },
    header: () => ({}),
    proposeAsLeader: () => {
      lessor.checkpoint(id, 0);
      return Promise.resolve();
    },
    linearize: () => {
      confirm(server);
      return Promise.resolve();
    },
  };
  return new LeaderLeases(server as unknown as EtcdServer, undefined as unknown as AtLeader);
}
function granted(): Lessor {
  const lessor = new Lessor(1);
  lessor.promote(0);
  lessor.grant(id, 5, 0);
  return lessor;
}

describe('LeaderLeases', () => {
  test('a confirmed leader renews the full ttl', async () => {
    const response = await leasesOf(granted(), () => undefined).keepAlive({ ID: '7' }, true);
    expect(response.TTL).toBe(5);
  });
  test('a renewal is logged before it is confirmed if the last checkpoint has less time left', async () => {
    const lessor = granted();
    lessor.checkpoint(id, 2);
    const atOnce = leasesOf(lessor, () => {
      expect(lessor.get(id)?.remainingTtl).toBe(0);
    });
    expect((await atOnce.keepAlive({ ID: '7' }, true)).TTL).toBe(5);
  });
  test('a leader that was replaced meanwhile renews nothing', async () => {
    await expect(
      leasesOf(granted(), (server) => {
        server.isLeader = false;
      }).keepAlive({ ID: '7' }, true),
    ).rejects.toMatchObject({ code: 'leaderChanged' });
    await expect(
      leasesOf(granted(), (server) => {
        server.status.term = 4;
      }).keepAlive({ ID: '7' }, true),
    ).rejects.toMatchObject({ code: 'leaderChanged' });
  });
  test('takes revocations and grants into account that are in the log already', async () => {
    const ending = granted();
    expect(
      (
        await leasesOf(ending, () => {
          ending.revoke(id);
        }).keepAlive({ ID: '7' }, true)
      ).TTL,
    ).toBeUndefined();
    const beginning = new Lessor(1);
    beginning.promote(0);
    expect(
      (
        await leasesOf(beginning, () => {
          beginning.grant(id, 5, 1000);
        }).keepAlive({ ID: '7' }, true)
      ).TTL,
    ).toBe(5);
  });
});
