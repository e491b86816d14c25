/** Validation of a container's volume mounts and block devices. */
import type { Container, VolumeDevice, VolumeMount } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, invalid, notSupported, optionalOneOf, required, valueNotFound } from '../../field-errors.ts';
import { backstepErrors, localPathErrors } from './container-validation.ts';
import { searched } from '../../list-search.ts';

export function mountErrors(
  container: Container,
  field: string,
  volumes: ReadonlyMap<string, object>,
): readonly FieldError[] {
  const points = new Set<string>();
  const devices = container.volumeDevices ?? [];
  return (container.volumeMounts ?? []).flatMap((mount, index): readonly FieldError[] => {
    const path = `${field}[${String(index)}]`;
    const own: FieldError[] = [];
    if (mount.name === '') own.push(required(`${path}.name`));
    if (!volumes.has(mount.name)) own.push(valueNotFound(`${path}.name`, mount.name));
    if (mount.mountPath === '') own.push(required(`${path}.mountPath`));
    if (points.has(mount.mountPath)) own.push(invalid(`${path}.mountPath`, mount.mountPath, 'must be unique'));
    points.add(mount.mountPath);
    if (searched(devices).some((device) => device.name === mount.name))
      own.push(invalid(`${path}.name`, mount.name, 'must not already exist in volumeDevices'));
    if (searched(devices).some((device) => device.devicePath === mount.mountPath))
      own.push(invalid(`${path}.mountPath`, mount.mountPath, 'must not already exist as a path in volumeDevices'));
    return [...own, ...detailErrors(mount, field, path, container)];
  });
}

/** The field of these errors is the list of mounts and not the mount, as in upstream. */
function detailErrors(mount: VolumeMount, field: string, path: string, container: Container): readonly FieldError[] {
  const errors: FieldError[] = [];
  const { subPath = '', subPathExpr = '', mountPropagation } = mount;
  if (subPath !== '') errors.push(...localPathErrors(subPath, `${field}.subPath`));
  if (subPathExpr !== '') {
    if (subPath !== '')
      errors.push(invalid(`${path}.subPathExpr`, subPathExpr, 'subPathExpr and subPath are mutually exclusive'));
    errors.push(...localPathErrors(subPathExpr, `${field}.subPathExpr`));
  }
  errors.push(
    ...optionalOneOf(`${field}.mountPropagation`, mountPropagation, ['Bidirectional', 'HostToContainer', 'None']),
  );
  if (mountPropagation === 'Bidirectional' && container.securityContext?.privileged !== true) {
    errors.push(
      forbidden(
        `${field}.mountPropagation`,
        'Bidirectional mount propagation is available only to privileged containers',
      ),
    );
  }
  const recursive: string | undefined = mount.recursiveReadOnly;
  if (recursive === 'Enabled' || recursive === 'IfPossible') {
    if (mount.readOnly !== true)
      errors.push(forbidden(`${field}.recursiveReadOnly`, 'may only be specified when readOnly is true'));
    if (mountPropagation !== undefined && mountPropagation !== 'None')
      errors.push(
        forbidden(`${field}.recursiveReadOnly`, 'may only be specified when mountPropagation is None or not specified'),
      );
  } else if (recursive !== undefined && recursive !== 'Disabled')
    errors.push(notSupported(`${field}.recursiveReadOnly`, recursive, ['Disabled', 'Enabled', 'IfPossible']));
  return errors;
}

interface VolumeLike {
  readonly persistentVolumeClaim?: object;
  readonly ephemeral?: object;
}

export function deviceErrors(
  container: Container,
  field: string,
  volumes: ReadonlyMap<string, object>,
): readonly FieldError[] {
  const mounts = container.volumeMounts ?? [];
  const paths = new Set<string>();
  const names = new Set<string>();
  return (container.volumeDevices ?? []).flatMap((device: VolumeDevice, index): readonly FieldError[] => {
    const [namePath, devicePath] = [`${field}[${String(index)}].name`, `${field}[${String(index)}].devicePath`];
    const { name = '', devicePath: at = '' } = device;
    const volume = volumes.get(name) as VolumeLike | undefined;
    const errors: FieldError[] = name === '' ? [required(namePath)] : [];
    if (names.has(name)) errors.push(invalid(namePath, name, 'must be unique'));
    if (volume === undefined) errors.push(valueNotFound(namePath, name));
    else if (volume.persistentVolumeClaim === undefined && volume.ephemeral === undefined)
      errors.push(
        invalid(namePath, name, 'can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode'),
      );
    if (at === '') errors.push(required(devicePath));
    if (paths.has(at)) errors.push(invalid(devicePath, at, 'must be unique'));
    if (backstepErrors(at, devicePath).length > 0)
      errors.push(invalid(devicePath, at, "can not contain backsteps ('..')"));
    else paths.add(at);
    if (searched(mounts).some((mount) => mount.name === name))
      errors.push(invalid(namePath, name, 'must not already exist in volumeMounts'));
    if (searched(mounts).some((mount) => mount.mountPath === at))
      errors.push(invalid(devicePath, at, 'must not already exist as a path in volumeMounts'));
    if (name !== '') names.add(name);
    return errors;
  });
}
