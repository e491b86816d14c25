require 'digest'
require 'fileutils'

# Uploads Coxswain's Debian package to a VM. If it has not been built, the first VM that needs it builds it, and it is
# kept in dist/package for the others.
class PackageProvisioner < Vagrant.plugin('2', :provisioner)
  ROOT = File.expand_path('../..', __dir__)
  SOURCES = %w[.npmrc cmd pkg deploy package.json package-lock.json tsconfig.json LICENSE].freeze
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
    Dir.glob(File.join(ROOT, "dist/package/coxswain_*_#{architecture}.deb")).max_by { |file| File.mtime(file) }
  end

  def build_package
    machine.ui.info('Package: not built yet; building it here, which takes a few minutes')
    FileUtils.mkdir_p(File.join(ROOT, 'dist/package'))
    source = File.join(ROOT, 'dist/package/source.tar.gz')
    system('tar', '-C', ROOT, '-czf', source, *SOURCES, exception: true)
    machine.communicate.upload(source, '/var/tmp/coxswain-source.tar.gz')
    machine.communicate.upload(File.join(__dir__, 'build_package.sh'), '/var/tmp/build_package.sh')
    variables = %w[DEBIAN_MIRROR DEBIAN_SECURITY_MIRROR DEBIAN_SNAPSHOT]
    mirrors = variables.map { |name| "#{name}='#{ENV.fetch(name, '')}'" }.join(' ')
    machine.communicate.sudo("#{mirrors} bash /var/tmp/build_package.sh") { |_, text| machine.ui.detail(text.chomp, prefix: false) }
    name = "coxswain_build_#{architecture}.deb"
    machine.communicate.download('/var/tmp/coxswain.deb', File.join(ROOT, 'dist/package', name))
    File.join(ROOT, 'dist/package', name)
  end
end

class PackagePlugin < Vagrant.plugin('2')
  name 'coxswain package'
  provisioner('coxswain_package') { PackageProvisioner }
end
