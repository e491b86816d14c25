require 'json'

# A disk for cloud-init's NoCloud data source: a FAT12 file system with the label CIDATA. It is written here, because
# Linux, macOS and Windows have no tool for it in common. The layout is that of Microsoft's FAT specification.
module SeedDisk
  SECTOR = 512
  SECTORS = 2048
  FAT_SECTORS = 6
  ROOT_ENTRIES = 16
  LABEL = 'CIDATA'.ljust(11).freeze
  END_OF_CHAIN = 0xfff
  FIXED_DISK = 0xf8
  # 1980-01-01, so that the same files give the same disk.
  DATE = 0x21

  module_function

  # Returns a disk that lets the user vagrant log in with these public keys. Vagrant replaces them on its first login.
  def for_keys(keys)
    user = { name: 'vagrant', shell: '/bin/bash', sudo: 'ALL=(ALL) NOPASSWD:ALL', lock_passwd: true,
             ssh_authorized_keys: keys.reject(&:empty?) }
    # Vagrant and config.sh set the host name and /etc/hosts, which cloud-init would reset on every boot.
    settings = { users: [user], ssh_pwauth: false, preserve_hostname: true, manage_etc_hosts: false }
    of('meta-data' => "instance-id: coxswain\n", 'user-data' => "#cloud-config\n#{JSON.pretty_generate(settings)}\n")
  end

  # `files` maps names of at most 13 characters to contents. A cluster is one sector.
  def of(files)
    table = [0xf00 | FIXED_DISK, END_OF_CHAIN]
    root = [entry(LABEL, 0x08)]
    data = files.each_with_index.map do |(name, text), index|
      count = (text.bytesize + SECTOR - 1) / SECTOR
      first = table.size
      table.push(*(first + 1...first + count), END_OF_CHAIN)
      short = "SEED~#{index + 1}".ljust(11)
      root.push(long_name_entry(name, short), entry(short, 0x20, first, text.bytesize))
      pad(text, count)
    end
    fat = pad(table.each_slice(2).map { |low, high| [low | (high || 0) << 12].pack('V')[0, 3] }.join, FAT_SECTORS)
    pad([boot_sector, fat, fat, pad(root.join, ROOT_ENTRIES * 32 / SECTOR), *data].join, SECTORS)
  end

  def boot_sector
    jump = "\xeb\x3c\x90".b
    geometry = [SECTOR, 1, 1, 2, ROOT_ENTRIES, SECTORS, FIXED_DISK, FAT_SECTORS, 32, 2, 0, 0].pack('vCvCvvCvvvVV')
    volume = [0x80, 0, 0x29, 0xc1da7a00, LABEL, 'FAT12'].pack('CCCVA11A8')
    # If the firmware boots this disk, "int 0x18" makes it try the next one.
    "#{jump}MSWIN4.1#{geometry}#{volume}".b.concat("\xcd\x18".b).ljust(SECTOR - 2, "\0") + "\x55\xaa".b
  end

  def entry(name, attributes, cluster = 0, size = 0)
    [name, attributes, DATE, cluster, size].pack('A11Cx12vvV')
  end

  def long_name_entry(name, short)
    raise ArgumentError, "#{name} needs more than one directory entry" if name.size > 13

    units = (name.codepoints + [0] + [0xffff] * 12).first(13)
    checksum = short.bytes.reduce(0) { |sum, byte| ((sum & 1) << 7) + (sum >> 1) + byte & 0xff }
    [0x41, *units[0, 5], 0x0f, 0, checksum, *units[5, 6], 0, *units[11, 2]].pack('Cv5CCCv6vv2')
  end

  def pad(bytes, sectors)
    raise ArgumentError, 'the files do not fit on the disk' if bytes.bytesize > sectors * SECTOR

    bytes.b.ljust(sectors * SECTOR, "\0")
  end
end
