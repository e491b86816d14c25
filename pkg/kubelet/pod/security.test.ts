import { webPod } from '../testing/web-pod.ts';
import { containerSecurity, type ImageUser } from './security.ts';

const securityWith = (securityContext: object, image: Partial<ImageUser> = {}) =>
  containerSecurity(
    webPod(),
    { name: 'app', securityContext },
    { uid: undefined, username: '', ...image },
    { seccompRoot: '/profiles', seccompDefault: true },
  );

test.each([
  [{}, { privileged: false, readonly_rootfs: false, no_new_privs: false, seccomp: { profile_type: 'RuntimeDefault' } }],
  [{ privileged: true }, { privileged: true, seccomp: { profile_type: 'Unconfined' } }],
  [{ readOnlyRootFilesystem: true }, { readonly_rootfs: true }],
  [{ allowPrivilegeEscalation: false }, { no_new_privs: true }],
  [
    { runAsNonRoot: true, runAsUser: 1, runAsGroup: 2 },
    { run_as_user: { value: 1 }, run_as_group: { value: 2 } },
  ],
  [{ seLinuxOptions: { level: 's0' } }, { selinux_options: { level: 's0' } }],
])('translates %j for the runtime', (context, expected) => {
  expect(securityWith(context)).toMatchObject(expected);
});

test.each([
  [{}, true],
  [{ privileged: true }, false],
  [{ procMount: 'Unmasked' }, false],
])('%j masks parts of /proc: %s', (context, isMasked) => {
  expect('masked_paths' in securityWith(context)).toBe(isMasked);
});

test.each([
  [{ runAsNonRoot: true, runAsUser: 0 }, { uid: 1 }, 'breaks non-root policy'],
  [{ runAsNonRoot: true }, {}, 'image will run as root'],
  [{ runAsNonRoot: true }, { username: 'www' }, 'non-numeric user (www)'],
  [{ appArmorProfile: { type: 'Localhost' } }, {}, 'localhostProfile must be set'],
  [{ seccompProfile: { type: 'Localhost' } }, {}, 'localhostProfile must be set'],
])('rejects %j with the image user %j', (context, image, message) => {
  expect(() => securityWith(context, image)).toThrow(message);
});

describe('capabilities', () => {
  function granted(capabilities: object): unknown {
    const container = { name: 'app', securityContext: { capabilities } };
    const rules = { seccompRoot: '', seccompDefault: false, missingCapabilities: ['SYS_BOOT', 'SYS_TIME'] };
    return containerSecurity(webPod({ containers: [container] }), container, { uid: 0, username: '' }, rules)
      .capabilities;
  }

  test('a name keeps the prefix CAP_, with which containerd ignores it', () => {
    expect(granted({ add: ['CAP_SYS_ADMIN', 'CAP_SYS_TIME'], drop: ['CAP_KILL'] })).toEqual({
      add_capabilities: ['CAP_SYS_ADMIN', 'CAP_SYS_TIME'],
      drop_capabilities: ['CAP_KILL'],
    });
  });

  test('a container that adds one that the node lacks does not start', () => {
    expect(() => granted({ add: ['NET_ADMIN', 'SYS_TIME', 'sys_boot'] })).toThrow('cannot add SYS_BOOT, SYS_TIME:');
    expect(() => granted({ add: ['SYS_TIME'], drop: ['SYS_TIME'] })).not.toThrow();
  });
});
