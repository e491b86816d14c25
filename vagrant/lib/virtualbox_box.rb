require 'securerandom'
require_relative 'qcow2'
require_relative 'tool'

# Writes a box for VirtualBox. VirtualBox exports it from a temporary VM that never runs, so the box has the format of
# the installed version.
module VirtualBoxBox
  X86 = { create: %w[--ostype Debian_64], modify: %w[--ioapic on --graphicscontroller vmsvga],
          controller: %w[--add sata --portcount 2] }.freeze
  ARM = { create: %w[--platform-architecture arm --ostype Debian_arm64],
          modify: %w[--chipset armv8virtual --firmware efi --graphicscontroller vmsvga --usb-xhci on --mouse usb --keyboard usb],
          controller: %w[--add virtio-scsi --portcount 2] }.freeze

  module_function

  # Returns the box's metadata. Temporary files go next to `seed`.
  def write(directory, image:, seed:, disk_gb:, arm:)
    work = File.dirname(seed)
    raw = File.join(work, 'system.raw')
    Qcow2.open(image) { |disk| disk.write_raw(raw) }
    disks = [raw, seed].map { |file| file.sub(/raw\z/, 'vdi').tap { |vdi| manage('convertfromraw', file, vdi) } }
    grow = File.size(raw) < disk_gb << 30
    File.delete(raw)
    with_vm(work, arm ? ARM : X86) do |vm|
      disks.each_with_index do |disk, port|
        manage('storageattach', vm, '--storagectl', 'disks', '--port', port, '--type', 'hdd', '--medium', disk)
      end
      manage('modifymedium', 'disk', disks.first, '--resizebyte', disk_gb << 30) if grow
      manage('export', vm, '--output', File.join(directory, 'box.ovf'), '--options', 'nomacs')
    end
    {}
  end

  def with_vm(work, hardware)
    vm = "coxswain-box-#{SecureRandom.hex(4)}"
    manage('createvm', '--name', vm, '--basefolder', work, '--register', *hardware[:create])
    begin
      manage('modifyvm', vm, *%w[--memory 1024 --vram 16 --rtcuseutc on --nic1 nat --nictype1 82540EM],
             *%w[--boot1 disk --boot2 none --boot3 none], *hardware[:modify])
      manage('storagectl', vm, '--name', 'disks', '--bootable', 'on', *hardware[:controller])
      yield vm
    ensure
      manage('unregistervm', vm, '--delete')
    end
  end

  def manage(*args)
    Tool.run(HostCheck.vbox_manage || 'VBoxManage', *args)
  end
end
