import { configDefaults } from '../../api/componentconfig/kubelet-defaults.ts';
import { limitErrors } from '../../api/componentconfig/kubelet-limits.ts';
import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { OptionError, type Options } from '../../base/options.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { fieldsWithoutEffect } from '../settings/config-fields.ts';
import { settingsFrom, type KubeletSettings } from '../settings/config.ts';
import { emulatedVersion } from './emulated-version.ts';
import { fieldFlags } from './field-flags.ts';
import { syntaxes } from './flag-values.ts';

/** An empty flag clears its field, unless the kubelet cannot work without one. */
const isNeeded = (field: string): boolean => field !== 'resolvConf' && Object.hasOwn(configDefaults, field);

/** Returns the fields that the flags set. A map replaces that of the file, except for the feature gates. */
function fieldsOfFlags(options: Options, ofFile: JsonObject): JsonObject {
  let fields: JsonObject = {};
  for (const [name, syntax, field] of fieldFlags.filter(([flag]) => options.has(flag))) {
    const value = syntaxes[syntax].read(options, name);
    if (value === '' && isNeeded(field)) continue;
    const nested = field.split('.').reduceRight((inner: JsonValue, key) => ({ [key]: inner }), value);
    fields = applyMergePatch(fields, nested as JsonObject);
  }
  const { featureGates, cgroupsPerQOS } = fields;
  // A node without cgroups adds its own flags to the user's, and can enforce nothing.
  const enforcesNothing = cgroupsPerQOS === false && options.list('enforce-node-allocatable').includes('none');
  return {
    ...fields,
    ...(isJsonObject(featureGates) && applyMergePatch({ featureGates: ofFile['featureGates'] }, { featureGates })),
    ...(enforcesNothing && { enforceNodeAllocatable: ['none'] }),
  };
}

export interface CheckedSettings {
  readonly settings: KubeletSettings;
  /** One for each flag or field that has no effect. */
  readonly warnings: readonly string[];
}

/** Applies the flags on top of the fields of the configuration files. Throws OptionError. */
export function settingsWithFlags(options: Options, ofFile: JsonObject): CheckedSettings {
  const version = emulatedVersion(options);
  const ofFlags = fieldsOfFlags(options, ofFile);
  const [limitError] = limitErrors({ ...ofFile, ...ofFlags }).values();
  if (limitError !== undefined) throw new OptionError(`invalid kubelet configuration: ${limitError}`);
  const nameOf = (field: string): string => {
    const flag = fieldFlags.find(([name, , path]) => path === field && options.has(name));
    return flag === undefined ? field : `--${flag[0]}`;
  };
  try {
    return {
      settings: settingsFrom(ofFile, version, ofFlags),
      warnings: fieldsWithoutEffect({ ...ofFile, ...ofFlags }).map(
        ({ field, why }) => `${nameOf(field)} is ignored: ${why}`,
      ),
    };
  } catch (cause) {
    if (!(cause instanceof KubeletError)) throw cause;
    const named = (field: string): string => (nameOf(field) === field ? field : `${field} (${nameOf(field)})`);
    throw new OptionError(cause.message.replace(/(?<=^invalid kubelet configuration: )[\w.]+/, named), { cause });
  }
}
