import { findExecutable } from '../../host/find-executable.ts';
import type { HostCheck } from '../../host/host-check.ts';

export const vagrantInstallFix = 'install Vagrant with VirtualBox or libvirt; see "Vagrant" in docs/servers.md';

/** Checks what the driver needs beyond the Vagrantfile, which checks the provider, the memory and the network. */
export function vagrantChecks(): readonly HostCheck[] {
  if (process.platform !== 'linux' || findExecutable('dpkg-deb') === undefined)
    return [
      {
        name: 'package build',
        status: 'failed',
        detail: 'this driver builds a Debian package on the host, which needs Linux with dpkg-deb',
        fix: 'run "vagrant up" in the directory vagrant of a clone, which builds the package in the first VM',
      },
    ];
  return [
    findExecutable('vagrant') === undefined
      ? { name: 'Vagrant', status: 'failed', detail: 'vagrant is not installed', fix: vagrantInstallFix }
      : { name: 'Vagrant', status: 'ok', detail: 'installed' },
  ];
}
