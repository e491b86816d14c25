require 'fileutils'
require 'json'
require 'tmpdir'
require_relative 'cloud_image'
require_relative 'host_check'
require_relative 'libvirt_box'
require_relative 'seed_disk'
require_relative 'tool'
require_relative 'virtualbox_box'

# Chooses the VMs' box, and creates it from the distribution's cloud image if it is not installed. The box has the
# unchanged image as its first disk. A second disk tells cloud-init to add the user that Vagrant logs in as.
module Box
  DISK_GB = 20
  BUILDERS = { 'virtualbox' => VirtualBoxBox, 'libvirt' => LibvirtBox }.freeze
  # The boxes of Vagrant's former registry, which are used where they are installed.
  FORMER = {
    'virtualbox' => { 'debian' => 'bento/debian-13', 'ubuntu' => 'bento/ubuntu-24.04' },
    'libvirt' => { 'debian' => 'debian/trixie64', 'ubuntu' => 'cloud-image/ubuntu-24.04' }
  }.freeze
  LOCK = Mutex.new

  module_function

  # `installed` is a list of boxes, each as [name, version, provider].
  def choose(system, provider, installed = Vagrant::BoxCollection.new(boxes_directory).all)
    return ENV['BOX'] unless ENV.fetch('BOX', '').empty?

    names = installed.select { |_, _, its| its.to_s == provider }.map(&:first)
    own = CloudImage.of(system).box_name
    [own, FORMER.fetch(provider).fetch(system)].find { |name| names.include?(name) } || own
  end

  def boxes_directory
    Vagrant.user_data_path.join('boxes').tap(&:mkpath)
  end

  # Runs before "vagrant up" would look for the box in a registry. libvirt calls it for all VMs at the same time.
  def provide(machine, system)
    LibvirtBox.require_arm_firmware if machine.provider_name == :libvirt && HostCheck.arm?
    return if machine.box || machine.id || !ENV.fetch('BOX', '').empty?

    image = CloudImage.of(system)
    LOCK.synchronize do
      raise @failure if @failure

      machine.box = machine.env.boxes.find(image.box_name, machine.provider_name, '>= 0') || add(machine, image)
    rescue HostCheck::Failure => e
      raise @failure = e
    end
  end

  def add(machine, image)
    machine.ui.info("Creating the box #{image.box_name} from #{image.url}")
    # Vagrant's directory is on disk, whereas /tmp may be in memory.
    downloaded = image.download(machine.env.tmp_path, machine.ui)
    box = Dir.mktmpdir('coxswain-box', machine.env.tmp_path) do |directory|
      file = build(machine.provider_name.to_s, downloaded, directory, arm: image.architecture == 'arm64')
      # libvirt names its copy of the disk after the version, so each box needs its own.
      machine.env.boxes.add(file, image.box_name, Time.now.utc.strftime('%Y%m%d.%-H.%-M.%-S'))
    end
    FileUtils.rm_f(downloaded)
    box
  end

  # Writes a box into `directory`, and returns its path.
  def build(provider, image, directory, arm:)
    contents = File.join(directory, 'contents').tap { |name| Dir.mkdir(name) }
    seed = File.join(directory, 'seed.raw')
    File.binwrite(seed, SeedDisk.for_keys(Vagrant.source_root.join('keys/vagrant.pub').readlines(chomp: true)))
    metadata = BUILDERS.fetch(provider).write(contents, image: image, seed: seed, disk_gb: DISK_GB, arm: arm)
    File.write(File.join(contents, 'metadata.json'), JSON.generate(provider: provider, **metadata))
    File.join(directory, 'cloud.box').tap { |file| Tool.run('bsdtar', '-cf', file, '-C', contents, *Dir.children(contents)) }
  end
end
