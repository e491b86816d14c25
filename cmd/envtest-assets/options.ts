import type { OptionTable } from '../../pkg/base/options.ts';
import { supportedVersionsText } from '../../pkg/base/parse-kubernetes-version.ts';
import { controllersVariable } from '../../pkg/libraries/embedded/envtest/asset-scripts.ts';
import { coxswainVersion } from '../../pkg/base/coxswain-version.ts';

export const envtestAssetsOptions: OptionTable = {
  name: 'coxswain envtest-assets',
  version: coxswainVersion,
  description:
    'Print a directory with the binaries for envtest, the test library of Go operators: KUBEBUILDER_ASSETS=$(coxswain envtest-assets) go test ./...',
  rows: [
    {
      name: 'kubernetes-version',
      type: 'string',
      description: `Run this Kubernetes version: ${supportedVersionsText}.`,
    },
    {
      name: 'controllers',
      type: 'bool',
      default: 'false',
      description: `Run controllers and garbage collection with the API server. ${controllersVariable} overrides the list at test time: "*" for all, "" for none.`,
    },
    {
      name: 'directory',
      type: 'string',
      description: "Write the binaries to this directory instead of the user's cache.",
    },
  ],
};
