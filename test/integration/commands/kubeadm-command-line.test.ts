import { spawnSync } from 'node:child_process';
import { describe, expect, test } from '@jest/globals';
import { findKubeadmCommand, type Found } from '../../../cmd/kubeadm/command-line.ts';
import { completionScript } from '../../../cmd/kubeadm/commands/completion.ts';
import { kubeadmCommands } from '../../../cmd/kubeadm/main.ts';

const find = (text: string): Found => findKubeadmCommand(kubeadmCommands, text.split(' ')) as Found;

describe('finds a command wherever its flags are placed', () => {
  test.each([
    ['init --token a --token-ttl 0', 'init', []],
    ['token --kubeconfig /x create --ttl=1h abcdef.0123456789abcdef', 'token create', ['abcdef.0123456789abcdef']],
    ['--v 5 token list -o json', 'token list', []],
    ['init phase certs apiserver --dry-run', 'init phase', ['certs', 'apiserver']],
    ['join --token a --discovery-token-unsafe-skip-ca-verification 1.2.3.4:6443', 'join', ['1.2.3.4:6443']],
    ['upgrade apply -y v1.36.2', 'upgrade apply', ['v1.36.2']],
    ['config images list', 'config images list', []],
  ])('%s', (text, commandPath, args) => {
    const { command, invocation } = find(text);
    expect(command.commandPath.join(' ')).toBe(commandPath);
    expect(invocation.args).toEqual(args);
  });

  test('short flags are equivalent to long flags', () => {
    for (const text of ['token list -o json', 'token list -o=json', 'token list -ojson'])
      expect(find(text).invocation.options.string('output')).toBe('json');
    expect(find('reset -f').invocation.options.bool('force')).toBe(true);
  });
});

describe('rejects invalid input and lists the valid choices', () => {
  test.each([
    ['inti', 'unknown command "inti" for "kubeadm"; valid subcommands: init, join, reset'],
    ['token make', 'unknown command "make" for "kubeadm token"; valid subcommands: create, list, delete, generate'],
    ['certs', 'missing subcommand; "certs" is not meant to be run on its own; valid subcommands: check-expiration'],
    ['init --fro 1', 'unknown flag: --fro'],
    ['reset --token a', 'unknown flag: --token; run "kubeadm reset --help" for usage'],
    ['join a:1 b:2', 'unknown argument "b:2" for "kubeadm join"'],
  ])('%s', (text, message) => {
    expect(() => find(text)).toThrow(message);
  });
});

/** Upstream 1.36, as its generated reference lists them. */
const upstream: Readonly<Record<string, string>> = {
  init: 'apiserver-advertise-address apiserver-bind-port apiserver-cert-extra-sans cert-dir certificate-key config control-plane-endpoint cri-socket dry-run feature-gates ignore-preflight-errors image-repository kubernetes-version node-name patches pod-network-cidr service-cidr service-dns-domain skip-certificate-key-print skip-phases skip-token-print token token-ttl upload-certs rootfs',
  join: 'apiserver-advertise-address apiserver-bind-port certificate-key config control-plane cri-socket discovery-file discovery-token discovery-token-ca-cert-hash discovery-token-unsafe-skip-ca-verification dry-run ignore-preflight-errors node-name patches skip-phases tls-bootstrap-token token rootfs',
  reset:
    'cert-dir cleanup-tmp-dir config cri-socket dry-run force ignore-preflight-errors kubeconfig skip-phases rootfs',
  'upgrade apply':
    'allow-experimental-upgrades allow-release-candidate-upgrades certificate-renewal config dry-run etcd-upgrade force ignore-preflight-errors kubeconfig patches print-config skip-phases yes',
  'upgrade plan':
    'allow-experimental-upgrades allow-missing-template-keys allow-release-candidate-upgrades config etcd-upgrade ignore-preflight-errors kubeconfig output print-config show-managed-fields vmodule',
  'init phase addon all': 'config dry-run kubeconfig kubernetes-version pod-network-cidr print-manifest service-cidr',
  'upgrade node':
    'certificate-renewal config dry-run etcd-upgrade ignore-preflight-errors kubeconfig patches skip-phases',
  'token create': 'certificate-key config description groups print-join-command ttl usages dry-run kubeconfig',
  'certs check-expiration': 'allow-missing-template-keys cert-dir config kubeconfig output show-managed-fields',
  'kubeconfig user': 'client-name config org token validity-period',
};
test.each(Object.entries(upstream))('%s accepts every upstream flag', (commandPath, flags) => {
  const known = Object.keys(find(commandPath).invocation.options.all());
  expect(flags.split(' ').filter((name) => !known.includes(name))).toEqual([]);
});

test('completion suggests the next subcommand or flag', () => {
  const offer = (line: string): string => {
    const commandPath = line.split(' ');
    const script = `${completionScript(kubeadmCommands)}COMP_WORDS=(${commandPath.map((word) => `"${word}"`).join(' ')}); COMP_CWORD=${commandPath.length - 1}; _kubeadm; echo "\${COMPREPLY[*]}"`;
    return spawnSync('bash', ['-c', script]).stdout.toString().trim();
  };
  expect(offer('kubeadm to')).toBe('token');
  expect(offer('kubeadm token ')).toBe('create list delete generate');
  expect(offer('kubeadm config print i')).toBe('init-defaults');
  expect(offer('kubeadm token create --tt')).toBe('--ttl');
});
