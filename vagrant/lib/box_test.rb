# ruby vagrant/lib/box_test.rb   (needs Vagrant from Debian's package, qemu-utils, dosfstools and mtools)
require 'minitest/autorun'
require 'open3'
require 'socket'
require 'vagrant'
require 'yaml'
require_relative 'box'

class BoxTestCase < Minitest::Test
  def setup
    @directory = Dir.mktmpdir
  end

  def teardown
    FileUtils.rm_rf(@directory)
  end

  def path(name)
    File.join(@directory, name)
  end

  def tool(*command)
    output, status = Open3.capture2e(*command)
    assert status.success?, output
    output
  end

  # A disk with random, repetitive and empty parts, whose last cluster is incomplete.
  def sample_image(*options)
    File.binwrite(path('sample.raw'), Random.new(1).bytes(200_000) + "\0" * 3_000_000 + 'text' * 150_000 + "\1" * 64)
    tool('qemu-img', 'convert', '-f', 'raw', '-O', 'qcow2', *options, path('sample.raw'), path('sample.qcow2'))
    path('sample.qcow2')
  end

  def failure(&block)
    assert_raises(HostCheck::Failure, &block).message
  end
end

class ChoiceTest < BoxTestCase
  def test_an_installed_box_of_the_former_registry_is_used_by_its_provider_only
    installed = [['bento/debian-13', '1', :virtualbox], ['debian/trixie64', '1', :virtualbox]]
    assert_equal 'bento/debian-13', Box.choose('debian', 'virtualbox', installed)
    assert_equal 'coxswain/debian-13', Box.choose('debian', 'libvirt', installed)
    assert_equal 'coxswain/ubuntu-24.04', Box.choose('ubuntu', 'virtualbox', installed)
  end

  def test_the_variable_overrides_every_box
    ENV['BOX'] = 'mine'
    assert_equal 'mine', Box.choose('other', 'libvirt', [['coxswain/debian-13', '1', :libvirt]])
  ensure
    ENV.delete('BOX')
  end

  def test_an_unknown_system_is_rejected
    assert_match(/SYSTEM=arch is not supported\nfix: +use one of debian, ubuntu/, failure { Box.choose('arch', 'libvirt', []) })
  end
end

class Qcow2Test < BoxTestCase
  [%w[], %w[-c], %w[-c -o compat=0.10], %w[-c -o cluster_size=512], %w[-o cluster_size=2M]].each do |options|
    define_method("test_reads_what_qemu_writes #{options.join(' ')}") do
      Qcow2.open(sample_image(*options)) { |disk| disk.write_raw(path('out.raw')) }
      tool('qemu-img', 'compare', '-f', 'qcow2', '-F', 'raw', path('sample.qcow2'), path('out.raw'))
      assert_equal Qcow2.open(path('sample.qcow2'), &:size), File.size(path('out.raw'))
    end
  end

  def test_a_cluster_that_was_zeroed_does_not_show_its_old_data
    tool('qemu-io', '-c', 'write -z 0 64k', sample_image)
    Qcow2.open(path('sample.qcow2')) { |disk| disk.write_raw(path('out.raw')) }
    assert_equal "\0" * 65_536, File.binread(path('out.raw'), 65_536)
  end

  def test_unsupported_and_damaged_images_are_rejected
    read = ->(file) { failure { Qcow2.open(file) { |disk| disk.write_raw(path('out.raw')) } } }
    assert_match(/zstd/, read.call(sample_image('-c', '-o', 'compression_type=zstd')))
    assert_match(/not in the qcow2 format/, read.call(path('sample.raw')))
    tool('qemu-img', 'create', '-f', 'qcow2', '-F', 'raw', '-b', path('sample.raw'), path('child.qcow2'))
    assert_match(/backing file/, read.call(path('child.qcow2')))
    File.truncate(sample_image, 400_000)
    assert_match(/truncated/, read.call(path('sample.qcow2')))
  end
end

class SeedDiskTest < BoxTestCase
  def test_other_tools_read_the_disk
    keys = ["ssh-rsa #{'A' * 2000} first", 'ssh-ed25519 B second']
    File.binwrite(path('seed'), SeedDisk.for_keys(keys))
    assert_equal 2, tool('fsck.fat', '-n', path('seed')).lines.size
    assert_match(/LABEL="CIDATA".*TYPE="vfat"/, tool('blkid', '-p', path('seed')))
    assert_equal "instance-id: coxswain\n", tool('mtype', '-i', path('seed'), '::meta-data')
    assert_equal keys, YAML.safe_load(tool('mtype', '-i', path('seed'), '::user-data')).dig('users', 0, 'ssh_authorized_keys')
  end
end

class DownloadTest < BoxTestCase
  IMAGE = Random.new(2).bytes(100_000)
  NAME = 'debian-13-generic-arm64.qcow2'.freeze

  # Serves `files` with ranges, and ends the first `cuts` responses for the image after 30,000 bytes.
  def serve(files, cuts: 0)
    server = TCPServer.new('127.0.0.1', 0)
    @starts = []
    thread = Thread.new { loop { server.accept.then { |client| respond(client, files, cuts).then { client.close } } } }
    yield "http://127.0.0.1:#{server.addr[1]}/images/"
  ensure
    thread.kill
    server.close
  end

  def respond(client, files, cuts)
    head = client.gets("\r\n\r\n")
    name = head[%r{\AGET /images/(\S+)}, 1]
    return client.write("HTTP/1.0 404 Not Found\r\n\r\n") unless (body = files[name])

    start = head[/^Range: bytes=(\d+)-/, 1].to_i
    status = start.zero? ? '200 OK' : "206 Partial\r\nContent-Range: bytes #{start}-#{body.size - 1}/#{body.size}"
    client.write("HTTP/1.0 #{status}\r\nContent-Length: #{body.size - start}\r\n\r\n")
    client.write(body[start, name == NAME && (@starts << start).size <= cuts ? 30_000 : body.size])
  end

  def download(mirror, system: 'debian', pauses: [0, 0])
    CloudImage.new(CloudImage::SOURCES[system], 'arm64', mirror, pauses: pauses).download(@directory)
  end

  def files(image = IMAGE)
    { NAME => image, 'SHA512SUMS' => "#{'0' * 128}  #{NAME}.json\n#{Digest::SHA512.hexdigest(IMAGE)}  #{NAME}\n" }
  end

  def test_a_dropped_connection_is_resumed
    serve(files, cuts: 2) { |mirror| assert_equal IMAGE, File.binread(download(mirror)) }
    assert_equal [0, 30_000, 60_000], @starts
  end

  def test_a_later_run_keeps_what_has_arrived_of_the_same_image
    File.write(path("coxswain-0123-#{NAME}"), 'part of a replaced image')
    serve(files, cuts: 1) do |mirror|
      assert_match(/cannot download.*\nfix: .*IMAGE_MIRROR/, failure { download(mirror, pauses: []) })
      2.times { assert_equal [File.basename(download(mirror))], Dir.children(@directory) }
    end
    assert_equal [0, 30_000], @starts
  end

  def test_a_changed_image_is_rejected_and_removed
    serve(files(IMAGE.reverse)) { |mirror| assert_match(/does not match its checksum/, failure { download(mirror) }) }
    assert_empty Dir.children(@directory)
  end

  def test_an_image_without_a_checksum_is_not_downloaded
    serve({ NAME => IMAGE, 'SHA512SUMS' => '<html>' }) { |mirror| assert_match(/does not list/, failure { download(mirror) }) }
    assert_empty @starts
  end

  def test_ubuntu_marks_its_files_as_binary
    name = 'ubuntu-24.04-server-cloudimg-arm64.img'
    serve({ name => IMAGE, 'SHA256SUMS' => "#{Digest::SHA256.hexdigest(IMAGE)} *#{name}\n" }) do |mirror|
      assert_equal IMAGE, File.binread(download(mirror, system: 'ubuntu'))
    end
  end
end

class BuildTest < BoxTestCase
  def build(provider, arm: false)
    file = Box.build(provider, sample_image('-c'), Dir.mktmpdir(nil, @directory), arm: arm)
    Vagrant::BoxCollection.new(Pathname.new(Dir.mktmpdir(nil, @directory))).add(file, 'test', '1')
  end

  def assert_system_disk(file)
    assert_equal 20 << 30, JSON.parse(tool('qemu-img', 'info', '--output=json', file.to_s))['virtual-size']
    tool('qemu-img', 'compare', path('sample.qcow2'), file.to_s)
  end

  def test_libvirt
    box = build('libvirt')
    system, seed = box.metadata['disks'].map { |disk| box.directory.join(disk['path']) }
    assert_system_disk(system)
    tool('qemu-img', 'check', seed.to_s)
  end

  # VBoxManage needs no kernel module for this.
  { 'x86' => false, 'ARM' => true }.each do |platform, arm|
    define_method("test_virtualbox_imports_the_box_for_#{platform}") do
      skip 'VirtualBox is not installed' unless Vagrant::Util::Which.which('VBoxManage')
      ENV['VBOX_USER_HOME'] = path('virtualbox')
      box = build('virtualbox', arm: arm)
      assert_empty tool('VBoxManage', 'list', 'vms') + tool('VBoxManage', 'list', 'hdds')
      assert_system_disk(box.directory.glob('*.vmdk').min)
      tool('VBoxManage', 'import', box.directory.join('box.ovf').to_s, *%w[--vsys 0 --vmname copy --basefolder], @directory)
      info = tool('VBoxManage', 'showvminfo', 'copy', '--machinereadable')
      tool('VBoxManage', 'unregistervm', 'copy', '--delete')
      assert_equal 2, info.scan(/^"[^"]+-\d-0"=".*vmdk"/).size
      assert_match(/^platformArchitecture="#{platform}"/, info)
    end
  end
end
