require 'rubygems/package'
require 'zlib'

# Packs the sources from which a VM builds the package. The archive depends only on the names and the text of the files.
# Windows has no executable bits, may change line endings, and has several kinds of tar.
module SourceArchive
  SOURCES = %w[.npmrc cmd pkg deploy package.json package-lock.json tsconfig.json LICENSE].freeze
  ARCHIVE = 'coxswain-source.tar.gz'.freeze
  SCRIPT = 'build_package.sh'.freeze

  module_function

  # Writes the archive of the clone at `root` into `directory`, and next to it the script that builds it.
  def write(root, directory)
    File.binwrite(File.join(directory, SCRIPT), content(File.join(root, 'vagrant/lib', SCRIPT)))
    Zlib::GzipWriter.open(File.join(directory, ARCHIVE)) do |gzip|
      Gem::Package::TarWriter.new(gzip) do |tar|
        SOURCES.each { |name| add(tar, root, name) }
      end
    end
  end

  # The build needs neither symbolic links nor hidden files, such as those that macOS and editors leave.
  def add(tar, root, name)
    path = File.join(root, name)
    return if File.symlink?(path)

    if File.directory?(path)
      tar.mkdir(name, 0o755)
      Dir.children(path).grep_v(/\A\./).sort.each { |child| add(tar, root, "#{name}/#{child}") }
    else
      bytes = content(path)
      mode = bytes.start_with?('#!') ? 0o755 : 0o644
      tar.add_file_simple(name, mode, bytes.bytesize) { |entry| entry.write(bytes) }
    end
  end

  # Like Git, this takes a file with a null byte for binary.
  def content(path)
    bytes = File.binread(path)
    bytes.include?("\0") ? bytes : bytes.gsub("\r\n", "\n")
  end
end
