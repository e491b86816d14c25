require 'digest'
require 'fileutils'
require_relative 'host_check'

# A distribution's official disk image, in the qcow2 format. Distributions replace their images with every security
# update, so the checksum comes from the list that is published next to the image.
class CloudImage
  Source = Struct.new(:release, :directory, :file, :checksums, :digest)
  SOURCES = {
    # Debian's "genericcloud" images lack the drivers for VirtualBox's devices.
    'debian' => Source.new('debian-13', 'https://cloud.debian.org/images/cloud/trixie/latest',
                           'debian-13-generic-%s.qcow2', 'SHA512SUMS', Digest::SHA512),
    'ubuntu' => Source.new('ubuntu-24.04', 'https://cloud-images.ubuntu.com/releases/noble/release',
                           'ubuntu-24.04-server-cloudimg-%s.img', 'SHA256SUMS', Digest::SHA256)
  }.freeze
  # The seconds to wait before each further attempt.
  PAUSES = [1, 2, 4, 8].freeze
  OTHER_SOURCE = 'set IMAGE_MIRROR to another copy of that directory'.freeze

  attr_reader :architecture

  def self.of(system)
    source = SOURCES.fetch(system) do
      raise HostCheck::Failure.of("SYSTEM=#{system} is not supported", "use one of #{SOURCES.keys.join(', ')}")
    end
    new(source, HostCheck.arm? ? 'arm64' : 'amd64', ENV.fetch('IMAGE_MIRROR', ''))
  end

  def initialize(source, architecture, mirror, pauses: PAUSES)
    @source = source
    @architecture = architecture
    @directory = mirror.empty? ? source.directory : mirror.chomp('/')
    @file = format(source.file, architecture)
    @pauses = pauses
  end

  def box_name
    "coxswain/#{@source.release}"
  end

  def url
    "#{@directory}/#{@file}"
  end

  # Downloads the image into `directory`, and returns its path. An interrupted download is resumed, even by a later run.
  def download(directory, ui = nil)
    expected = checksum(directory)
    target = File.join(directory, "coxswain-#{expected[0, 16]}-#{@file}")
    FileUtils.rm_f(Dir.glob("coxswain-*-#{@file}", base: directory).map { |name| File.join(directory, name) } - [target])
    matches = -> { File.exist?(target) && @source.digest.file(target).hexdigest == expected }
    return target if matches.call

    fetch(url, target, continue: true, ui: ui)
    return target if matches.call

    FileUtils.rm_f(target)
    raise HostCheck::Failure.of("#{url} does not match its checksum in #{@source.checksums}",
                                "run the command again, because the image may just have been replaced, or #{OTHER_SOURCE}")
  end

  private

  def checksum(directory)
    address = "#{@directory}/#{@source.checksums}"
    list = File.join(directory, "coxswain-#{Process.pid}-#{@source.checksums}")
    fetch(address, list)
    File.binread(list)[/^(\h{#{@source.digest.new.digest_length * 2}}) [ *]#{Regexp.escape(@file)}\r?$/, 1]&.downcase ||
      raise(HostCheck::Failure.of("#{address} does not list #{@file}", OTHER_SOURCE))
  ensure
    FileUtils.rm_f(list)
  end

  # Vagrant downloads with curl, which honors the proxy variables and CURL_CA_BUNDLE.
  def fetch(address, target, **options)
    pauses = @pauses.dup
    begin
      Vagrant::Util::Downloader.new(address, target, box_extra_download_options: %w[--speed-time 60], **options).download!
    rescue Vagrant::Errors::DownloaderError => e
      unless pauses.empty?
        sleep pauses.shift
        retry
      end
      raise HostCheck::Failure.of("cannot download #{address}: #{e.extra_data[:message].to_s.split.join(' ')}",
                                  "check the network and https_proxy, or #{OTHER_SOURCE}")
    end
  end
end
