require 'digest'
require 'fileutils'
require 'shellwords'
require 'tmpdir'
require_relative 'source_archive'

# Uploads Coxswain's Debian package to a VM. If it has not been built, the first VM that needs it builds it, and it is
# kept in dist/package for the others.
class PackageProvisioner < Vagrant.plugin('2', :provisioner)
  ROOT = File.expand_path('../..', __dir__)
  PACKAGES = File.join(ROOT, 'dist/package')
  BUILDING = Mutex.new

  def provision
    package = BUILDING.synchronize { find_package || build_package }
    machine.ui.info("Package: #{File.basename(package)}")
    target = "/var/cache/coxswain/#{File.basename(package)}"
    return if machine.communicate.test("echo '#{Digest::SHA256.file(package).hexdigest}  #{target}' | sha256sum --check --status")

    machine.communicate.sudo('rm -rf /var/cache/coxswain && install -d -o "$(id -u vagrant)" /var/cache/coxswain')
    machine.communicate.upload(package, target)
  end

  private

  def architecture
    machine.communicate.execute('dpkg --print-architecture') { |_, text| return text.strip }
  end

  def find_package
    names = Dir.glob("coxswain_*_#{architecture}.deb", base: PACKAGES)
    names.map { |name| File.join(PACKAGES, name) }.max_by { |file| File.mtime(file) }
  end

  def build_package
    machine.ui.info('Package: not built yet; building it here, which takes a few minutes')
    upload_sources
    variables = %w[DEBIAN_MIRROR DEBIAN_SECURITY_MIRROR DEBIAN_SNAPSHOT NODEJS_ORG_MIRROR]
    mirrors = variables.map { |name| "#{name}=#{ENV.fetch(name, '').shellescape}" }.join(' ')
    machine.communicate.sudo("#{mirrors} bash /var/tmp/build_package.sh") { |_, text| machine.ui.detail(text.chomp, prefix: false) }
    download_package
  end

  def upload_sources
    Dir.mktmpdir do |directory|
      SourceArchive.write(ROOT, directory)
      Dir.each_child(directory) { |name| machine.communicate.upload(File.join(directory, name), "/var/tmp/#{name}") }
    end
  end

  # The next run must not take an interrupted download for the package.
  def download_package
    package = File.join(PACKAGES, "coxswain_build_#{architecture}.deb")
    FileUtils.mkdir_p(PACKAGES)
    machine.communicate.download('/var/tmp/coxswain.deb', "#{package}.part")
    File.rename("#{package}.part", package)
    package
  end
end

class PackagePlugin < Vagrant.plugin('2')
  name 'coxswain package'
  provisioner('coxswain_package') { PackageProvisioner }
end
