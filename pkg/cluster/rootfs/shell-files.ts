/** The files of the root filesystem for a person who works in a node's shell. */

/** Debian's vim.tiny starts in compatible mode, in which the arrow keys insert letters. */
const vimSettings = 'set nocompatible backspace=indent,eol,start ruler\n';

const bashSettings = String.raw`[[ $- = *i* ]] || return 0
PS1='\u@\h:\w\$ '
. /usr/share/bash-completion/bash_completion
`;

/** Courses and the Kubernetes documentation use these programs, which cannot work on a node. */
const unavailablePrograms = [
  {
    names: ['ssh', 'scp'],
    advice: [
      'the nodes have no SSH server.',
      'To open a shell on another node, run "coxswain shell NODE" on the host.',
      'To copy a file to it, run "coxswain shell NODE -- tee PATH < FILE" there.',
    ],
  },
  {
    // In /usr/sbin, apparmor_parser would tell a container runtime that AppArmor works.
    names: ['apparmor_parser', 'apparmor_status', 'aa-status'],
    advice: [
      "the nodes share the host's kernel, and do not use AppArmor.",
      'To restrict a pod, use a seccomp profile in /var/lib/kubelet/seccomp.',
    ],
  },
  {
    names: ['apt', 'apt-cache', 'apt-get', 'apt-mark'],
    advice: [
      'the nodes have no package manager.',
      'An upgrade needs no packages: run "kubeadm upgrade apply VERSION" or "kubeadm upgrade node".',
      'To add a program, copy it to /usr/local/bin.',
    ],
  },
];

function adviceScript(name: string, advice: readonly string[]): string {
  return `#!/bin/sh\ncat >&2 << 'END'\n${name}: ${advice.join('\n')}\nEND\nexit 127\n`;
}

export const shellFiles: Readonly<Record<string, string>> = {
  'etc/bash.bashrc': bashSettings,
  'etc/profile': '[ -z "$BASH" ] || . /etc/bash.bashrc\n',
  'etc/vim/vimrc': vimSettings,
  'etc/vim/vimrc.tiny': vimSettings,
  ...Object.fromEntries(
    unavailablePrograms.flatMap(({ names, advice }) =>
      names.map((name) => [`usr/bin/${name}`, adviceScript(name, advice)]),
    ),
  ),
};
