require 'fileutils'
require_relative 'qcow2'
require_relative 'tool'

# Writes a box in version 2 of vagrant-libvirt's format, which allows several disks and itself needs qemu-img.
module LibvirtBox
  # UEFI firmware for arm64, where distributions and QEMU install it.
  ARM_FIRMWARE = %w[/usr/share/qemu-efi-aarch64/QEMU_EFI.fd /usr/share/edk2/aarch64/QEMU_EFI.fd
                    /usr/share/qemu/edk2-aarch64-code.fd].freeze

  module_function

  # Returns the box's metadata.
  def write(directory, image:, seed:, disk_gb:, **)
    disk = File.join(directory, 'system.qcow2')
    FileUtils.cp(image, disk)
    Tool.run('qemu-img', 'resize', '-f', 'qcow2', disk, "#{disk_gb}G") if Qcow2.open(disk, &:size) < disk_gb << 30
    Tool.run('qemu-img', 'convert', '-f', 'raw', '-O', 'qcow2', seed, File.join(directory, 'seed.qcow2'))
    { disks: [{ path: 'system.qcow2' }, { path: 'seed.qcow2' }] }
  end

  def arm_firmware
    ARM_FIRMWARE.find { |file| File.exist?(file) }
  end

  def require_arm_firmware
    arm_firmware || raise(HostCheck::Failure.of('QEMU has no UEFI firmware for arm64',
                                                'install qemu-efi-aarch64 (Debian, Ubuntu) or edk2-aarch64 (Fedora, Arch)'))
  end

  # The defaults of vagrant-libvirt describe a PC.
  def configure_arm(libvirt)
    libvirt.machine_arch = 'aarch64'
    libvirt.machine_type = 'virt'
    libvirt.cpu_mode = 'host-passthrough'
    libvirt.loader = arm_firmware
    libvirt.features = []
    libvirt.inputs = []
  end
end
