import { Lessor } from './lessor.ts';

describe('Lessor', () => {
  test('only the leader lets leases expire', () => {
    const lessor = new Lessor(2);
    lessor.grant(1n, 10, 0);
    expect(lessor.expired(1e9, 10)).toEqual([]);
    lessor.promote(5000);
    expect([lessor.expired(14_999, 10), lessor.expired(15_000, 10)]).toEqual([[], [1n]]);
    lessor.demote();
    expect(lessor.expired(1e9, 10)).toEqual([]);
  });
  test('renewal restarts the ttl; an expired lease cannot be renewed', () => {
    const lessor = new Lessor(2);
    lessor.promote(0);
    lessor.grant(1n, 10, 0);
    expect(lessor.renew(1n, 9000)).toBe(10);
    expect(lessor.remainingSeconds(1n, 12_000)).toBe(7);
    expect(() => lessor.renew(1n, 19_000)).toThrow('notFound');
    expect(() => lessor.renew(2n, 0)).toThrow('notFound');
  });
  test('enforces the minimum and maximum ttl, and unique ids', () => {
    const lessor = new Lessor(2);
    expect(lessor.grant(1n, 1, 0).ttl).toBe(2);
    expect(() => lessor.grant(1n, 5, 0)).toThrow('exists');
    expect(() => lessor.grant(2n, 9_000_000_001, 0)).toThrow('ttlTooLarge');
  });
  test('a key is attached to one lease at a time; revoke returns the keys in order', () => {
    const lessor = new Lessor(2);
    lessor.grant(1n, 5, 0);
    lessor.grant(2n, 5, 0);
    for (const key of ['b', 'a', 'c']) lessor.attach(key, 1n);
    lessor.attach('c', 2n);
    lessor.attach('b', 0n);
    expect(lessor.revoke(1n)).toEqual(['a']);
    expect(lessor.revoke(2n)).toEqual(['c']);
    expect(lessor.leaseOf('c')).toBeUndefined();
    expect(() => lessor.revoke(1n)).toThrow('notFound');
  });
  test('restores leases with the full ttl', () => {
    const lessor = new Lessor(2);
    lessor.restore([{ id: 7n, ttl: 30 }], [{ key: 'k', lease: 7n }]);
    lessor.promote(1000);
    expect(lessor.remainingSeconds(7n, 1000)).toBe(30);
    expect(lessor.revoke(7n)).toEqual(['k']);
  });
});

describe('checkpoints', () => {
  const minutes = 60_000;
  test('a new leader continues a long lease from its checkpoint', () => {
    const [leader, follower] = [new Lessor(1), new Lessor(1)];
    leader.promote(0);
    for (const lessor of [leader, follower]) {
      lessor.grant(1n, 3600, 0);
      lessor.grant(2n, 60, 0);
    }
    expect(leader.dueCheckpoints(4 * minutes, 100)).toEqual([]);
    const due = leader.dueCheckpoints(30 * minutes, 100);
    expect(due).toEqual([{ id: 1n, remainingTtl: 1800 }]);
    expect(leader.dueCheckpoints(30 * minutes, 100)).toEqual([]);
    for (const { id, remainingTtl } of due) follower.checkpoint(id, remainingTtl);
    const restarted = new Lessor(1);
    restarted.restore(follower.capture(), []);
    restarted.promote(0);
    expect([restarted.remainingSeconds(1n, 0), restarted.remainingSeconds(2n, 0)]).toEqual([1800, 60]);
  });
  test('a renewal resets the last checkpoint', () => {
    const lessor = new Lessor(1);
    lessor.promote(0);
    lessor.grant(1n, 3600, 0);
    lessor.checkpoint(1n, 1800);
    lessor.renew(1n, 40 * minutes);
    const due = lessor.dueCheckpoints(40 * minutes, 100);
    expect(due).toEqual([{ id: 1n, remainingTtl: 0 }]);
    lessor.checkpoint(1n, 0);
    expect(lessor.capture()).toEqual([{ id: 1n, ttl: 3600 }]);
  });
});
