import { formatLabels } from '../../api/selectors/label-selector.ts';
import type { CSINode, VolumeAttributesClass } from '../../generated/types/storage-v1.ts';
import { goValue } from '../../api/jsonpath/go-values.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';
import { labelsAndAnnotations } from './metadata.ts';

export const csiNode = withEvents<CSINode>((lines, { metadata, spec }) => {
  lines.add(0, 'Name:', metadata.name);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'CreationTimestamp:', dateText(metadata.creationTimestamp));
  lines.add(0, 'Spec:');
  if ((spec.drivers ?? []).length > 0) lines.add(1, 'Drivers:');
  for (const { name, nodeID, allocatable, topologyKeys } of spec.drivers ?? []) {
    lines.add(2, `${name}:`);
    lines.add(3, 'Node ID:', nodeID);
    if (allocatable?.count !== undefined) lines.add(3, 'Allocatables:');
    lines.addIfSet(4, 'Count:', allocatable?.count);
    if (topologyKeys) lines.add(3, 'Topology Keys:', goValue(topologyKeys));
  }
});

export const volumeAttributesClass = withEvents<VolumeAttributesClass>(
  (lines, { metadata, driverName, parameters }) => {
    lines.add(0, 'Name:', metadata.name);
    lines.add(0, 'Annotations:', formatLabels(metadata.annotations));
    lines.add(0, 'DriverName:', driverName);
    lines.add(0, 'Parameters:', formatLabels(parameters));
  },
);
