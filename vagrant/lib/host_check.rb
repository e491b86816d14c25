require 'etc'
require 'ipaddr'
require 'socket'

# Before any VM is created, reports the problems that would make "vagrant up" fail halfway or leave VMs that cannot
# reach each other.
module HostCheck
  # Properties of the host. One that cannot be determined is nil, and is not checked.
  Facts = Struct.new(:system, :arm, :virtualbox, :vbox_ranges, :kvm, :cpu_virtualization, :free_mb, :networks,
                     :vagrant, keyword_init: true)
  Problem = Struct.new(:cause, :fix)
  VBOX_CONF = '/etc/vbox/networks.conf'.freeze
  VBOX_RANGES = [IPAddr.new('192.168.56.0/21')].freeze
  # The oldest version of Vagrant that supports each series of VirtualBox.
  VAGRANT_FOR_VBOX = { '7.2' => '2.4.9', '7.1' => '2.4.2', '7.0' => '2.3.2' }.freeze

  module_function

  # Returns all problems of running `machines` in the network `net`, which is the first three octets of an address.
  def problems(facts, provider, net, machines, emulation: false)
    found = network_problems(facts, provider, net) + memory_problems(facts, machines)
    found + (provider == 'libvirt' ? kvm_problems(facts, emulation) : virtualbox_problems(facts, provider))
  end

  # Returns "vagrant up" with a variable, for the host's shells.
  def command_with(facts, name, value)
    posix = "#{name}=#{value} vagrant up"
    return posix unless facts.system == 'windows'

    ["#{posix} (Git Bash)", "$env:#{name}='#{value}'; vagrant up (PowerShell)",
     "set \"#{name}=#{value}\" && vagrant up (cmd)"].join("\n        or ")
  end

  def network_problems(facts, provider, net)
    name, = facts.networks&.find { |_, range| range.include?(IPAddr.new("#{net}.10")) }
    elsewhere = "choose another network: #{command_with(facts, 'NETWORK', net == '192.168.56' ? '192.168.57' : '192.168.56')}"
    found = []
    if name
      found << Problem.new("the host's network on #{name} overlaps the VMs' addresses #{net}.x", elsewhere)
    end
    if provider == 'virtualbox' && vbox_restricts?(facts) && facts.vbox_ranges.none? { |range| range.include?(IPAddr.new("#{net}.10")) }
      found << Problem.new("VirtualBox does not allow host-only networks with the addresses #{net}.x",
                           "sudo mkdir -p /etc/vbox && echo '* #{net}.0/24' | sudo tee -a #{VBOX_CONF}\n        or #{elsewhere}")
    end
    found
  end

  # VirtualBox restricts host-only networks since 6.1.28, on Linux and Solaris, and on macOS before version 7.
  def vbox_restricts?(facts)
    return false if facts.virtualbox.nil? || facts.vbox_ranges.nil? || facts.system == 'windows'

    facts.virtualbox >= Gem::Version.new('6.1.28') && (facts.system != 'darwin' || facts.virtualbox < Gem::Version.new('7'))
  end

  def memory_problems(facts, machines)
    needed = machines.sum { |row| row[:memory] }
    return [] if facts.free_mb.nil? || needed <= facts.free_mb

    [Problem.new("the VMs need #{needed} MB of memory, and #{facts.free_mb} MB are free",
                 "close other applications, or use fewer workers: #{command_with(facts, 'WORKERS', 1)}")]
  end

  def kvm_problems(facts, emulation)
    return [] if facts.kvm || emulation
    if facts.system != 'linux'
      return [Problem.new('libvirt needs Linux with KVM', 'install VirtualBox, and run: vagrant up --provider=virtualbox')]
    end

    [Problem.new('this host has no KVM (/dev/kvm does not exist), without which libvirt hangs',
                 "enable virtualization (VT-x, AMD-V) in the firmware, then: sudo modprobe kvm_intel or kvm_amd\n" \
                 '        if this host is a VM, enable nested virtualization' \
                 "\n        or emulate the CPU, which is about ten times slower: EMULATION=1 vagrant up")]
  end

  def virtualbox_problems(facts, provider)
    return [] unless provider == 'virtualbox'

    found = []
    if facts.cpu_virtualization == false
      found << Problem.new('the CPU does not support virtualization (neither vmx nor svm), which VirtualBox needs',
                           'enable virtualization (VT-x, AMD-V) in the firmware')
    end
    found + version_problems(facts)
  end

  # Linux distributions adapt their Vagrant to their VirtualBox, so its version says nothing there.
  def version_problems(facts)
    return [] if facts.virtualbox.nil? || facts.system == 'linux'

    found = []
    virtualbox = facts.virtualbox
    # The box needs "VBoxManage export".
    if facts.arm && virtualbox < Gem::Version.new('7.1.6')
      found << Problem.new("VirtualBox #{virtualbox} cannot create the VMs on an ARM host", 'install VirtualBox 7.1.6 or newer')
      virtualbox = Gem::Version.new('7.1.6')
    end
    series, vagrant = VAGRANT_FOR_VBOX.find { |first, _| virtualbox >= Gem::Version.new(first) }
    if vagrant && facts.vagrant < Gem::Version.new(vagrant)
      found << Problem.new("Vagrant #{facts.vagrant} does not support VirtualBox #{series}", "install Vagrant #{vagrant} or newer")
    end
    found
  end

  # Raises an error with every problem found. Each VM calls this, but the host is checked only once.
  def run(machine, net, machines, emulation:)
    LOCK.synchronize do
      @checked ||= begin
        starting = machines.reject { |row| running?(machine, row[:name]) }
        found = problems(facts, machine.provider_name.to_s, net, starting, emulation: emulation)
        raise Failure, found unless found.empty?

        true
      end
    end
  end

  def running?(machine, name)
    machine.env.machine(name.to_sym, machine.provider_name).state.id == :running
  end

  # On Windows, the installer does not add VirtualBox to the PATH.
  def vbox_manage
    installed = ENV.values_at('VBOX_INSTALL_PATH', 'VBOX_MSI_INSTALL_PATH').compact.flat_map { |list| list.split(';') }
    candidates = installed.map { |directory| File.join(directory, 'VBoxManage.exe') }
    candidates.find { |file| File.exist?(file) } || Vagrant::Util::Which.which('VBoxManage')
  end

  def vbox_output(*args)
    program = vbox_manage
    program ? IO.popen([program, *args], err: File::NULL, &:read).force_encoding('UTF-8').scrub : ''
  end

  def facts
    version = vbox_output('--version')[/^\d+\.\d+\.\d+/]
    system = Vagrant::Util::Platform
    Facts.new(system: system.windows? ? 'windows' : system.darwin? ? 'darwin' : 'linux',
              arm: arm?, virtualbox: version && Gem::Version.new(version),
              vbox_ranges: vbox_ranges, kvm: File.exist?('/dev/kvm'), cpu_virtualization: cpu_virtualization,
              free_mb: free_mb, networks: networks, vagrant: Gem::Version.new(Vagrant::VERSION))
  end

  # Under Rosetta, uname reports x86_64, but the kernel's version still names the CPU.
  def arm?(uname = Etc.uname)
    uname[:machine].match?(/arm64|aarch64/i) || uname[:version].include?('RELEASE_ARM64')
  end

  def vbox_ranges
    return VBOX_RANGES unless File.exist?(VBOX_CONF)

    File.readlines(VBOX_CONF).select { |line| line.start_with?('*') }.flat_map { |line| line[1..].split.map { |range| IPAddr.new(range) } }
  end

  def cpu_virtualization
    File.exist?('/proc/cpuinfo') && Etc.uname[:machine] == 'x86_64' ? File.read('/proc/cpuinfo').match?(/\b(vmx|svm)\b/) : nil
  end

  # macOS reclaims memory on demand, so all but 2 GB count as free there.
  def free_mb
    if File.exist?('/proc/meminfo') then File.read('/proc/meminfo')[/^MemAvailable:\s+(\d+)/, 1].to_i / 1024
    elsif Vagrant::Util::Platform.darwin? then `sysctl -n hw.memsize`.to_i / 1024**2 - 2048
    end
  end

  # Returns [name, range] for the host's interfaces, except those of VirtualBox and libvirt.
  def networks
    return bridged_networks(vbox_output('list', 'bridgedifs')) if Vagrant::Util::Platform.windows?

    Socket.getifaddrs.select { |row| row.addr&.ipv4? && row.netmask && !row.name.match?(/\A(vboxnet|virbr|vnet|bridge1)/) }
          .map { |row| [row.name, IPAddr.new("#{row.addr.ip_address}/#{row.netmask.ip_address}")] }
  end

  # Ruby has no netmasks on Windows. Vagrant looks for collisions in this list too, but only after the download.
  def bridged_networks(listing)
    listing.delete("\r").split("\n\n").filter_map do |block|
      name, address, mask, status = block.scan(/^(\w+): *(.*)$/).to_h.values_at('Name', 'IPAddress', 'NetworkMask', 'Status')
      next if status == 'Down' || name.to_s.include?('Host-Only') || [address, mask].include?('0.0.0.0')

      [name, IPAddr.new("#{address}/#{mask}")]
    rescue IPAddr::Error
      nil
    end
  end

  LOCK = Mutex.new

  # Aborts "vagrant up" with the causes and fixes, and without a stack trace.
  class Failure < Vagrant::Errors::VagrantError
    def self.of(cause, fix)
      new([Problem.new(cause, fix)])
    end

    def initialize(problems)
      @problems = problems
      super()
    end

    def to_s
      @problems.map { |problem| "failed: #{problem.cause}\nfix:    #{problem.fix}" }.join("\n\n")
    end
  end
end
