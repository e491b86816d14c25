/** Tells the settings that systemd would apply, and a node cannot, from those that systemd ignores too. */

/** The names of systemd's directives, or their first words. It ignores any other key with a warning. */
const namesOfSystemd = `
  Requisite Bind Upholds Conflicts Before OnSuccess OnFailure Propagate ReloadPropagated StopPropagated PartOf
  JoinsNamespaceOf RequiresMountsFor StopWhenUnneeded RefuseManual Job StartLimitAction FailureAction SuccessAction
  Condition Assert PIDFile ExecCondition ExecStartPost ExecStop ExecPaths ExecSearchPath NoExecPaths Timeout Runtime
  Watchdog ExitType PermissionsStartOnly Root RestartPrevent RestartForce RestartKillSignal RestartSteps RestartMaxDelay
  RestartMode SuccessExitStatus BusName Sockets OOMPolicy Extension Mount Nice IO CPU NUMA UnsetEnvironment DynamicUser
  RemoveIPC Standard TTY LogLevelMax LogNamespace LogsDirectory SecureBits CapabilityBoundingSet AmbientCapabilities
  NoNewPrivileges KeyringMode Protect ProcSubset SystemCall Memory Restrict LockPersonality Limit ReadWrite ReadOnly
  Inaccessible TemporaryFileSystem Private NetworkNamespacePath IP Personality StateDirectory CacheDirectory
  ConfigurationDirectory SetCredential LoadCredential ImportCredential PAMName SELinuxContext AppArmorProfile Slice
  Allowed Device BlockIO TasksMax DisableControllers BPFProgram SocketBind SendSIG KillSignal FinalKillSignal
`
  .trim()
  .split(/\s+/);

/** Settings without which a service behaves the same on a node. */
const harmlessSettings: readonly RegExp[] = [
  /^X-/,
  /^(Delegate|DefaultDependencies|NotifyAccess|Syslog\w+|\w+Accounting)=/,
  /^(Before|Conflicts)=(\S+\.target\s*)+$/,
  /^(TasksMax|MemoryMax|MemoryHigh|LimitNPROC|LimitCORE)=infinity$/,
  /^TimeoutStartSec=(0|infinity)$/,
  /^Standard(Output|Error)=(journal|syslog)$/,
  /^(StandardError=inherit|StandardInput=null|KillSignal=(SIG)?TERM)$/,
];

export function isHarmless(key: string, value: string): boolean {
  return harmlessSettings.some((pattern) => pattern.test(`${key}=${value}`));
}

export function isKnownToSystemd(key: string): boolean {
  return namesOfSystemd.some((name) => key.startsWith(name));
}
