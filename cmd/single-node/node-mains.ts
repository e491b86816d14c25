import type { NodeMains } from '../../pkg/node/quick/node-components.ts';
import { main as proxy } from '../kube-proxy/main.ts';
import { main as kubelet } from '../kubelet/main.ts';
import { main as network } from '../node-network/main.ts';

export const nodeMains: NodeMains = { kubelet, proxy, network };
