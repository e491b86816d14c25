import { yamlText } from '../../../pkg/api/yaml/yaml-text.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';
import { OptionError } from '../../../pkg/base/options.ts';
import { kubernetesVersion } from '../../../pkg/kubeadm/config/constants.ts';
import type { Invocation, KubeadmCommand } from '../command-line.ts';
import { say } from '../../../pkg/kubeadm/commands/environment.ts';

function version({ options }: Invocation): void {
  const [major = '', minor = ''] = kubernetesVersion.slice(1).split('.');
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  const clientVersion = { major, minor, gitVersion: kubernetesVersion, platform: `linux/${architecture}` };
  const form = options.string('output');
  if (form === '')
    say(
      `kubeadm version: &version.Info{Major:"${major}", Minor:"${minor}", GitVersion:"${kubernetesVersion}", Platform:"${clientVersion.platform}"}`,
    );
  else if (form === 'short') say(kubernetesVersion);
  else if (form === 'json') say(jsonText({ clientVersion }, 2));
  else if (form === 'yaml') process.stdout.write(yamlText({ clientVersion }));
  else throw new OptionError(`invalid output format: ${form}; there are short, json and yaml`);
}

export const versionCommand: KubeadmCommand = {
  words: ['version'],
  prose: 'Prints the version.',
  argsMax: 0,
  flags: ['output'],
  run: version,
};
