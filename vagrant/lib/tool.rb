require_relative 'host_check'

# Runs a command of the host.
module Tool
  def self.run(*command)
    result = Vagrant::Util::Subprocess.execute(*command.map(&:to_s))
    return result.stdout if result.exit_code.zero?

    raise HostCheck::Failure.of("#{command.first(2).join(' ')} failed: #{result.stderr.split.join(' ')}",
                                'check that 10 GB of disk are free, and run the command again')
  rescue Vagrant::Errors::CommandUnavailable
    raise HostCheck::Failure.of("#{command.first} is not installed", "install #{command.first}")
  end
end
