import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import {
  discardPackages,
  fetchedNames,
  fetchPackages,
  wasDiscarded,
} from '../../../pkg/cluster/rootfs/fetch-packages.ts';
import { fetchImagePackages } from '../../../pkg/cluster/rootfs/image-packages.ts';
import { debian, MockMirror, sha256Of } from '../../../pkg/cluster/rootfs/mirror.fixture.ts';
import { hostArchitecture } from '../../../pkg/cluster/host/architecture.ts';
import type { Environment } from '../../../pkg/cluster/host/host-user.ts';
import {
  groupSuites,
  pinnedGroup,
  type DebianFile,
  type PackageGroup,
} from '../../../pkg/cluster/rootfs/package-list.ts';

const mirror = new MockMirror();
const directory = (): string => path.join(mirror.home, 'debs');
const packages = (): readonly string[] => readdirSync(directory()).filter((name) => name !== '.complete');

const pinnedMs = Date.parse('2026-01-01');
const publishedMs = { trixie: pinnedMs, 'trixie-security': pinnedMs, forky: pinnedMs };

function fetch(names: readonly string[]): Promise<boolean> {
  const group = { suite: 'trixie', pinned: names.map(debian), publishedMs };
  return fetchPackages(directory(), group, mirror.sources(), () => undefined);
}

test('downloads pinned packages once, repairs a truncated one, and removes others', async () => {
  mirror.publish(['a_1', 'b_1']);
  mkdirSync(directory());
  writeFileSync(path.join(directory(), 'a_0.deb'), 'earlier');
  expect(await fetch(['a_1', 'b_1'])).toBe(true);
  expect(await fetch(['a_1', 'b_1'])).toBe(true);
  expect([packages(), mirror.requests.length]).toEqual([['a_1.deb', 'b_1.deb'], 2]);
  truncateSync(path.join(directory(), 'b_1.deb'), 1);
  await fetch(['a_1', 'b_1']);
  expect(mirror.requests.slice(2)).toEqual(['/mirror/pool/b_1.deb']);
  expect(readFileSync(path.join(directory(), 'b_1.deb'), 'utf8')).toBe('b_1');
});

test('announces each package once, while others are still downloading, and again when the cache has it', async () => {
  mirror.publish(['a_1', 'b_1']);
  const announced: string[] = [];
  let sendA = (): void => undefined;
  const hasB = new Promise<void>((resolve) => (sendA = resolve));
  mirror.fault = ({ url }, response) => url?.includes('a_1') && hasB.then(() => response.end('a_1'));
  const onPackage = (file: string): void => {
    announced.push(readFileSync(file, 'utf8'));
    sendA();
  };
  const group = { suite: 'trixie', pinned: ['a_1', 'b_1'].map(debian), publishedMs };
  const run = () => fetchPackages(directory(), group, mirror.sources(), () => undefined, onPackage);
  await run();
  expect(announced.splice(0)).toEqual(['b_1', 'a_1']);
  await run();
  expect(announced).toEqual(['a_1', 'b_1']);
});

test('completes with a mirror that drops every tenth connection', async () => {
  const names = Array.from({ length: 60 }, (_, index) => `p${index}_1`);
  mirror.publish(names);
  mirror.fault = ({ socket }, _, count) => count % 10 === 0 && socket.destroy();
  expect(await fetch(names)).toBe(true);
  expect([packages().length, mirror.requests.length]).toEqual([60, 66]);
});

test('keeps what has arrived when a download fails and the directory is removed', async () => {
  mirror.publish(['a_1', 'b_1']);
  mirror.fault = ({ url }, response) => url?.includes('b_1') && response.writeHead(503).end();
  await expect(fetch(['a_1', 'b_1'])).rejects.toThrow('b_1.deb: the server responded with 503');
  rmSync(directory(), { recursive: true });
  [mirror.fault, mirror.requests.length] = [() => false, 0];
  expect(await fetch(['a_1', 'b_1'])).toBe(true);
  expect([packages(), mirror.requests]).toEqual([['a_1.deb', 'b_1.deb'], ['/mirror/pool/b_1.deb']]);
});

test('remembers discarded packages, and downloads them again on request', async () => {
  mirror.publish(['a_1', 'b_1']);
  const group = (names: readonly string[]) => ({ suite: 'trixie', publishedMs, pinned: names.map(debian) });
  await fetch(['a_1', 'b_1']);
  expect(await wasDiscarded(directory(), group(['a_1', 'b_1']))).toBe(false);
  await discardPackages(directory());
  expect([packages(), fetchedNames(directory())]).toEqual([[], ['a_1.deb', 'b_1.deb']]);
  expect(await wasDiscarded(directory(), group(['a_1', 'b_1']))).toBe(true);
  expect(await wasDiscarded(directory(), group(['a_1', 'b_2']))).toBe(false);
  await fetch(['a_1', 'b_1']);
  expect(packages()).toEqual(['a_1.deb', 'b_1.deb']);
});

test('takes a dropped release from the archive, and reports one that no server has', async () => {
  expect(await fetch(['a_1'])).toBe(false);
  mirror.publish(['a_1', 'b_2'], '/archive');
  mirror.publishIndex(['a_1', 'b_2'], { where: '/archive' });
  expect(await fetch(['a_1', 'b_1'])).toBe(true);
  expect(packages()).toEqual(['a_1.deb', 'b_2.deb']);
});

describe('a package that Debian has replaced', () => {
  const release = '/mirror/dists/trixie/InRelease';
  const index = `/mirror/dists/trixie/main/binary-${hostArchitecture().debian}/Packages.gz`;
  beforeEach(() => {
    mirror.publish(['a_2']);
    mirror.publishIndex(['a_2']);
  });

  test('is taken from the signed index', async () => {
    expect(await fetch(['a_1'])).toBe(true);
    expect(packages()).toEqual(['a_2.deb']);
    await expect(fetch(['gone_1'])).rejects.toThrow('Debian has no usable successor of gone');
  });

  test('brings a library that the pinned version did not need', async () => {
    const names = ['a_2', 'libnew1_1', 'libold1_2', 'tool_1'];
    mirror.publish(names);
    mirror.publishIndex(names, { depends: 'libnew1 (>= 1), libold1, libvirtual, tool' });
    const group = { suite: 'trixie', pinned: [debian('a_1')], installed: [debian('libold1_1')], publishedMs };
    expect(await fetchPackages(directory(), group, mirror.sources(), () => undefined)).toBe(true);
    expect(packages()).toEqual(['a_2.deb', 'libnew1_1.deb']);
  });

  test('is found while the mirror is being updated, and if the index exists only as xz', async () => {
    const signed = mirror.files.get(index) ?? '';
    mirror.files.set(`${path.dirname(index)}/by-hash/SHA256/${sha256Of(signed)}`, signed).set(index, 'newer');
    expect(await fetch(['a_1'])).toBe(true);
    publish(['b_2'], { compression: 'xz' });
    await fetch(['b_1']);
    expect(packages()).toEqual(['b_2.deb']);
  });

  const edit = (pattern: RegExp, text: string) => () =>
    mirror.files.set(release, String(mirror.files.get(release)).replace(pattern, text));
  test.each([
    ['has a changed release file', edit(/2026/, '2027'), 'no valid signature'],
    ['has no signature', edit(/-----BEGIN PGP SIGNATURE[^]*/, ''), 'no valid signature'],
    ['differs from the signed one', () => mirror.files.set(index, gzipSync('Package: a\n')), 'wrong SHA-256'],
    ['is for another release', () => mirror.publishIndex(['a_2'], { codename: 'sid' }), 'not the index of Debian'],
    ['is older than the pins', () => mirror.publishIndex(['a_2'], { date: '2025-12-31' }), 'is older than'],
  ])('is not taken from an index that %s', async (_, change, message) => {
    change();
    await expect(fetch(['a_1'])).rejects.toThrow(message);
    expect(packages()).toEqual([]);
  });
});

/** Fetches one package that is pinned in another suite, and returns the warnings. */
async function fetchFromSuite(name: string, suite: string, env: Environment = {}): Promise<readonly string[]> {
  const warnings: string[] = [];
  const group = { suite: 'trixie', pinned: [{ ...debian(name), suite }], publishedMs };
  const sources = { ...mirror.sources(env), onWarning: (text: string) => void warnings.push(text) };
  expect(await fetchPackages(directory(), group, sources, () => undefined)).toBe(true);
  return warnings;
}

function publish(names: readonly string[], options: Parameters<MockMirror['publishIndex']>[1] = {}): void {
  mirror.publish(names, options.where);
  mirror.publishIndex(names, options);
}

describe('the snapshot archive', () => {
  const env = (): Environment => ({ DEBIAN_SNAPSHOT: `${mirror.base}/snapshot/` });
  beforeEach(() => publish(['a_2']));

  test.each([
    ['trixie', 'debian/20260102T000000Z'],
    ['forky', 'debian/20260101T000000Z'],
    ['trixie-security', 'debian-security/20260102T000000Z'],
  ])('provides a pin that has vanished from %s, so that no index is needed', async (suite, where) => {
    mirror.publish(['a_1'], `/snapshot/archive/${where}`);
    expect(await fetchFromSuite('a_1', suite, env())).toEqual([]);
    expect(packages()).toEqual(['a_1.deb']);
    expect(mirror.requests.join()).not.toContain('/dists/');
  });

  test.each([200, 403, 404, 429, 503])(
    'is replaced by the index if it sends another file with status %d',
    async (status) => {
      mirror.fault = ({ url }, response) => url?.startsWith('/snapshot') && response.writeHead(status).end('other');
      await fetchFromSuite('a_1', 'trixie', env());
      expect(packages()).toEqual(['a_2.deb']);
    },
  );

  test("is Debian's, unless the user has named a mirror", () => {
    expect(mirror.sources({ DEBIAN_MIRROR: '' }).snapshot).toBe('http://snapshot.debian.org');
    expect(mirror.sources().snapshot).toBeUndefined();
  });
});

describe('a group with a vanished pin', () => {
  async function resolve(pinned: readonly DebianFile[]): Promise<readonly string[]> {
    const group = { suite: 'trixie', pinned, installed: pinned, publishedMs };
    await fetchPackages(directory(), group, mirror.sources(), () => undefined);
    return packages();
  }

  test('follows a renamed library, and replaces the pins that the mirror still has', async () => {
    mirror.publish(['a_1', 'libz1_1']);
    const fields = { a_2: 'Depends: libid6, libz1 (>= 2)', libid6_2: 'Depends: libnew1' };
    publish(['a_2', 'libid6_2', 'libnew1_1', 'libz1_2'], { fields });
    const names = await resolve(['a_1', 'libid5_1', 'libz1_1'].map(debian));
    expect(names).toEqual(['a_2.deb', 'libid6_2.deb', 'libnew1_1.deb', 'libz1_2.deb']);
  });

  test('takes the package that provides a former name', async () => {
    publish(['b_2'], { fields: { b_2: 'Provides: other (= 2), a (= 2)' } });
    expect(await resolve([debian('a_1')])).toEqual(['b_2.deb']);
  });

  test('fails if a program still needs a library that is gone', async () => {
    publish(['a_1'], { depends: 'libid5' });
    await expect(resolve(['a_1', 'libid5_1'].map(debian))).rejects.toThrow('no usable successor of libid5');
  });

  test("keeps its pins from Debian's next release while they exist", async () => {
    publish(['a_2', 'libc6_2.41-12']);
    publish(['b_2'], { suite: 'forky' });
    mirror.publish(['b_1']);
    expect(await resolve([debian('a_1'), { ...debian('b_1'), suite: 'forky' }])).toEqual(['a_2.deb', 'b_1.deb']);
  });

  test('does not take the next major version of containerd', async () => {
    publish(['containerd_1.7-1', 'libc6_2.41-12']);
    publish(['containerd_3.0.0~rc1-1'], { suite: 'forky' });
    expect(await resolve([{ ...debian('containerd_2.1-1'), suite: 'forky' }])).toEqual(['containerd_1.7-1.deb']);
  });
});

describe('a security update', () => {
  const security = { where: '/mirror-security', suite: 'trixie-security' };
  const fetchUpdate = (env: Environment = {}) => fetchFromSuite('a_1-1+deb13u2', security.suite, env);
  beforeEach(() => publish(['a_1-1']));

  test('comes from the archive next to the mirror, or from the one that the user names', async () => {
    mirror.publish(['a_1-1+deb13u2'], '/mirror-security');
    expect([await fetchUpdate(), mirror.requests]).toEqual([[], ['/mirror-security/pool/a_1-1+deb13u2.deb']]);
    mirror.publish(['b_1'], '/other');
    await fetchFromSuite('b_1', security.suite, { DEBIAN_SECURITY_MIRROR: `${mirror.base}/other/` });
    expect(packages()).toEqual(['b_1.deb']);
  });

  test.each([
    ['a later update', 'a_1-1', 'a_1-1+deb13u10', 'a_1-1+deb13u10.deb'],
    ['a later point release', 'a_1-1+deb13u10', 'a_1-1+deb13u3', 'a_1-1+deb13u10.deb'],
  ])('that Debian has removed is replaced by %s', async (_, inRelease, inSecurity, expected) => {
    publish([inRelease]);
    publish([inSecurity], security);
    expect([await fetchUpdate(), packages()]).toEqual([[], [expected]]);
  });

  test('replaces a package of the release that Debian has removed', async () => {
    publish(['a_1-1+deb13u1'], security);
    await fetch(['a_0-1']);
    expect(packages()).toEqual(['a_1-1+deb13u1.deb']);
  });

  test.each([
    ['is older than the pins', { date: '2025-12-31' }, 'is older than'],
    ['is that of the release', { codename: 'trixie' }, 'not the index of Debian trixie-security'],
  ])('is not taken from an index that %s', async (_, options, message) => {
    publish(['a_1-1+deb13u3'], { ...security, ...options });
    await expect(fetchUpdate()).rejects.toThrow(message);
  });

  test('is not taken from an index that was changed after it was signed', async () => {
    publish(['a_1-1+deb13u3'], security);
    const release = '/mirror-security/dists/trixie-security/InRelease';
    mirror.files.set(release, String(mirror.files.get(release)).replace('2026', '2027'));
    await expect(fetchUpdate()).rejects.toThrow('no valid signature');
  });

  test.each([404, 403])("is left out with a warning if the user's mirror responds with %d", async (status) => {
    mirror.fault = ({ url }, response) => url?.includes('-security') && response.writeHead(status).end();
    expect(await fetchUpdate()).toEqual([expect.stringMatching(/lack security updates.*set DEBIAN_SECURITY_MIRROR/)]);
    expect(packages()).toEqual(['a_1-1.deb']);
  });

  test('is not left out if the archive is failing, or is known to exist', async () => {
    const env = { DEBIAN_SECURITY_MIRROR: `${mirror.base}/other` };
    await expect(fetchUpdate(env)).rejects.toThrow('/other lacks the security update of a');
    mirror.fault = ({ url }, response) => url?.includes('-security') && response.writeHead(503).end();
    await expect(fetchUpdate()).rejects.toThrow('responded with 503');
  });

  test('is never requested from a host that the user has not named', () => {
    expect(mirror.sources({ DEBIAN_MIRROR: 'http://mirror.invalid/' }).security).toBeUndefined();
  });
});

describe("a package of Debian's next release that has been replaced", () => {
  const fallback = [[expect.stringContaining('the nodes get a 1.7-1 instead of 2.1-1')], ['a_1.7-1.deb']];
  beforeEach(() => publish(['a_1.7-1', 'libc6_2.41-12', 'libsystemd0_257-1']));

  test.each([
    ['runc, libc6 (>= 2.41)', [[], ['a_2.2-1.deb']]],
    ['runc, libc6 (>= 2.42)', fallback],
    ['libc6 (>= 2.34), libbtrfs0', fallback],
    ['libc6 (>= 2.34), libsystemd0', [[], ['a_2.2-1.deb']]],
    ['libc6 (>= 2.34), libsystemd0 (>= 258)', fallback],
    ['libsystemd0 (>= 1:257)', [[], ['a_2.2-1.deb']]],
    ['libsystemd0 (>= 1:258)', fallback],
  ])('has a successor only if nodes can run it: %s', async (depends, expected) => {
    publish(['a_2.2-1'], { suite: 'forky', depends });
    expect([await fetchFromSuite('a_2.1-1', 'forky'), packages()]).toEqual(expected);
  });

  test("comes from the nodes' release if the mirror has no other", async () => {
    expect([await fetchFromSuite('a_2.1-1', 'forky'), packages()]).toEqual(fallback);
  });
});

describe('a group with its own libraries whose pin has vanished', () => {
  const pinned = [{ ...debian('a_2.1-1'), suite: 'forky' }];
  const group = { suite: 'trixie', pinned, installed: [debian('libc6_2.41')], hasOwnLibraries: true, publishedMs };
  const fetchGroup = () => fetchPackages(directory(), group, mirror.sources(), () => undefined);
  beforeEach(() => publish(['a_1.7-1', 'libc6_2.41']));

  test.each([
    ['libc6 (>= 2.41)', []],
    ['libc6 (>= 2.42)', ['libc6_2.43.deb']],
    ['libnew1', ['libc6_2.43.deb', 'libnew1_1.deb']],
    ['libformer1', ['librenamed1_1.deb']],
  ])("takes what the nodes lack from Debian's next release: %s", async (depends, libraries) => {
    const fields = {
      'a_2.2-1': `Depends: ${depends}`,
      libnew1_1: 'Depends: libc6 (>= 2.43)',
      librenamed1_1: 'Provides: libformer1',
    };
    publish(['libc6_2.43', ...Object.keys(fields)], { suite: 'forky', fields });
    await fetchGroup();
    expect(packages()).toEqual(['a_2.2-1.deb', ...libraries]);
  });

  test("does not fall back to the nodes' release", async () => {
    await expect(fetchGroup()).rejects.toThrow('no usable successor of a');
  });
});

test('the package list has a date for each suite', () => {
  for (const group of Object.keys(groupSuites) as PackageGroup[]) {
    const listed = pinnedGroup(path.resolve(__dirname, '../../../deploy'), group);
    for (const { suite = listed.suite } of listed.pinned) expect(listed.publishedMs[suite]).toBeGreaterThan(0);
  }
});

describe('the inputs of the built-in images', () => {
  const suites = ['trixie', 'bookworm', 'bullseye'];
  const fetchAll = (): Promise<readonly string[]> =>
    fetchImagePackages(mirror.home, path.join(mirror.home, 'deploy'), mirror.sources());
  const complete = (): readonly string[] => suites.filter((name) => existsSync(`${directory()}/${name}/.complete`));
  beforeEach(() => {
    const row = (name: string): string =>
      `${name} ${hostArchitecture().debian} ${debian(name).sha256} ${debian(name).path}`;
    writeFileSync(path.join(mirror.home, 'deploy/images/packages.list'), suites.map(row).join('\n'));
    mirror.publish(suites);
  });

  test('cause only warnings if they are optional, and are tried again once by each later build', async () => {
    mirror.fault = ({ url = '' }, response) => /bullseye|busybox/.test(url) && response.writeHead(503).end();
    expect(await fetchAll()).toEqual([expect.stringMatching(/busybox.*503/), expect.stringMatching(/bullseye.*503/)]);
    expect(complete()).toEqual(['trixie', 'bookworm']);
    writeFileSync(path.join(mirror.home, 'state'), '');
    mirror.requests.length = 0;
    expect(await fetchAll()).toHaveLength(2);
    expect(mirror.requests.length).toBeLessThanOrEqual(2);
    mirror.fault = () => false;
    rmSync(path.join(mirror.home, 'state'));
    expect([await fetchAll(), complete()]).toEqual([[], suites]);
  });

  test('must include the newest release', async () => {
    mirror.fault = ({ url = '' }, response) => url.includes('trixie') && response.writeHead(503).end();
    await expect(fetchAll()).rejects.toThrow('trixie.deb: the server responded with 503');
  });
});
