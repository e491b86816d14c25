require 'zlib'
require_relative 'host_check'

# Reads a disk image in the format of QEMU's docs/interop/qcow2.rst. Hosts with VirtualBox have no qemu-img, and
# VirtualBox reads only some of these images itself.
class Qcow2
  MAGIC = "QFI\xfb".b
  OFFSET = 0x00ff_ffff_ffff_fe00
  COMPRESSED = 1 << 62
  READS_AS_ZEROS = 1

  # The size of the disk in bytes.
  attr_reader :size

  def self.open(path)
    File.open(path, 'rb') { |file| yield new(file) }
  end

  def initialize(file)
    @file = file
    magic, version, backing, @cluster_bits, @size, encryption, @l1_size, @l1_offset, features =
      read(0, 80).unpack('a4NQ>x4NQ>NNQ>x24Q>')
    reject('it is not in the qcow2 format') unless magic == MAGIC && [2, 3].include?(version) && (9..21).cover?(@cluster_bits)
    reject('it is encrypted or has a backing file') unless encryption.zero? && backing.zero?
    # The lowest bit marks stale reference counts, which do not matter for reading.
    reject('it uses zstd compression or another optional feature') if version == 3 && features > 1
    @cluster_size = 1 << @cluster_bits
  end

  # Writes the disk's contents as a sparse file.
  def write_raw(path)
    File.open(path, 'wb') do |raw|
      each_cluster do |position, bytes|
        raw.seek(position)
        raw.write(bytes)
      end
      raw.truncate(size)
    end
  end

  private

  def each_cluster
    per_table = @cluster_size / 8
    read(@l1_offset, @l1_size * 8).unpack('Q>*').each_with_index do |table, row|
      next if (table & OFFSET).zero?

      read(table & OFFSET, @cluster_size).unpack('Q>*').each_with_index do |entry, column|
        bytes = cluster(entry)
        yield (row * per_table + column) * @cluster_size, bytes if bytes
      end
    end
  end

  def cluster(entry)
    return inflate(entry) if entry.anybits?(COMPRESSED)

    read(entry & OFFSET, @cluster_size) if entry.anybits?(OFFSET) && entry.nobits?(READS_AS_ZEROS)
  end

  # The entry has the data's offset, and the number of further 512-byte sectors that it reaches into.
  def inflate(entry)
    offset_bits = 62 - (@cluster_bits - 8)
    sectors, offset = (entry & COMPRESSED - 1).divmod(1 << offset_bits)
    @file.seek(offset)
    stream = Zlib::Inflate.new(-Zlib::MAX_WBITS)
    bytes = stream.inflate(@file.read((sectors + 1) * 512 - offset % 512) || '')
    bytes.bytesize == @cluster_size ? bytes : reject('a compressed cluster is incomplete')
  rescue Zlib::Error => e
    reject("a compressed cluster is damaged (#{e.message})")
  ensure
    stream&.close
  end

  def read(offset, length)
    @file.seek(offset)
    bytes = @file.read(length)
    bytes&.bytesize == length ? bytes : reject('it is truncated')
  end

  def reject(reason)
    raise HostCheck::Failure.of("cannot read the cloud image, because #{reason}",
                                'use another SYSTEM, or set BOX to an installed box')
  end
end
