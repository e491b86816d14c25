import type { Features } from './features.ts';
import { declaredName, switchableGateNames, switchableGates } from './switchable-gates.ts';

/**
 * ExtendWebSocketsToKubelet is missing because streams are forwarded to the runtime, which supports only SPDY and
 * version 4 of the WebSocket protocol.
 */
const declarable = switchableGateNames.filter((gate) => switchableGates[gate].isDeclared);

/** Returns the `status.declaredFeatures` of a node. */
export function declaredFeatures(features: Features): readonly string[] | undefined {
  const names = features.enabled('NodeDeclaredFeatures') ? declarable.filter((gate) => features.enabled(gate)) : [];
  return names.length === 0 ? undefined : names.map(declaredName).sort();
}
