import type { FieldError } from '../../api/behavior.ts';
import { parseCidr, type Cidr } from '../../api/addresses.ts';
import { invalid, invalidAll } from '../../api/field-errors.ts';
import { checkDns1123Subdomain } from '../../api/names.ts';
import type { ClusterConfiguration } from './kinds.ts';

type Errors = readonly FieldError[];

/** The DNS Service uses the tenth address of the range. */
const serviceAddressesMin = 10;
const serviceBitsMax = 20;
/** The default mask size of a node's pod CIDR. Flags of kube-controller-manager override it. */
const nodeMasks = { IPv4: 24, IPv6: 64 } as const;
const nodeMaskDifferenceMax = 16;

const bitsOf = ({ bytes }: Cidr): number => bytes.length * 8;

/** Validates one CIDR, or a comma-separated CIDR for each IP family. */
function checkRanges(field: string, text: string, check: (cidr: Cidr) => string | undefined): Errors {
  const ranges = text.split(',').map(parseCidr);
  const wrong = (why: string): Errors => [invalid(field, text, why)];
  const [first, second] = ranges;
  if (first === undefined || ranges.includes(undefined)) return wrong("couldn't parse subnet");
  if (ranges.length > 2 || first.family === second?.family)
    return wrong('expected one CIDR, or one IPv4 and one IPv6 CIDR');
  if (first.family === 'IPv6') return wrong('the first CIDR must be IPv4, because the control plane uses IPv4');
  return ranges.flatMap((range) => {
    const why = range && check(range);
    return why === undefined ? [] : wrong(why);
  });
}

function checkServiceRange(cidr: Cidr): string | undefined {
  const bits = bitsOf(cidr) - cidr.prefix;
  if (2 ** bits < serviceAddressesMin)
    return `subnet with ${2 ** bits} address(es) is too small, the minimum is ${serviceAddressesMin}`;
  return bits > serviceBitsMax
    ? `specified service subnet is too large; for ${bitsOf(cidr)}-bit addresses, the mask must be >= ${bitsOf(cidr) - serviceBitsMax}`
    : undefined;
}

function checkPodRange({ family, prefix }: Cidr, flag: (name: string) => string | undefined): string | undefined {
  if (flag('allocate-node-cidrs') === 'false') return undefined;
  const name = `node-cidr-mask-size-${family.toLowerCase()}`;
  const nodeMask = Number(flag(name) ?? nodeMasks[family]);
  if (!Number.isInteger(nodeMask))
    return `could not parse the value of the kube-controller-manager flag ${name} as an integer`;
  if (prefix > nodeMask)
    return `the size of pod subnet with mask ${prefix} is smaller than the size of node subnet with mask ${nodeMask}`;
  return nodeMask - prefix > nodeMaskDifferenceMax
    ? `pod subnet mask (${prefix}) and node-mask (${nodeMask}) difference is greater than ${nodeMaskDifferenceMax}`
    : undefined;
}

export function checkNetworking({ networking, controllerManager }: ClusterConfiguration): Errors {
  const flag = (name: string): string | undefined =>
    controllerManager.extraArgs?.findLast((arg) => arg.name === name)?.value;
  const { dnsDomain, serviceSubnet, podSubnet } = networking;
  const errors = [
    ...invalidAll('networking.dnsDomain', dnsDomain, checkDns1123Subdomain(dnsDomain)),
    ...checkRanges('networking.serviceSubnet', serviceSubnet, checkServiceRange),
    ...checkRanges('networking.podSubnet', podSubnet, (cidr) => checkPodRange(cidr, flag)),
  ];
  return errors.length === 0 && serviceSubnet.includes(',') && !podSubnet.includes(',')
    ? [invalid('networking.serviceSubnet', serviceSubnet, 'also requires an IPv6 pod subnet')]
    : errors;
}
